# warning: isolation
services:
  written:
    image: bakery/oven:4
    isolation: process
    oom_score_adj: -50
  meant:
    image: bakery/oven:4
    oom_score_adj: -50
