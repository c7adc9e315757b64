external_url 'https://gitlab.example.org/'
