// A swarm's life by way of dockerode: node dockerode.js SOCKET
const Docker = require('dockerode');

const docker = new Docker({socketPath: process.argv[2]});
const ofShop = {'com.docker.stack.namespace': 'shop'};
const say = (...words) => console.log(words.join(' '));

async function showNodes() {
  const nodes = await docker.listNodes();
  nodes.sort((a, b) => a.Description.Hostname.localeCompare(b.Description.Hostname));
  for (const {Description, Spec} of nodes) {
    say('node', Description.Hostname, Spec.Role, Spec.Availability, Spec.Labels.zone || '-');
  }
}

async function running(name, count, env) {
  for (;;) {
    const tasks = await docker.listTasks({filters: {service: [name], 'desired-state': ['running']}});
    const up = tasks.filter(
      (task) => task.Status.State === 'running' && String(task.Spec.ContainerSpec.Env) === env);
    if (up.length === count) {
      return say('service', name, 'runs', count, env);
    }
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

const spec = (name, replicas, env, more) => ({
  Name: name,
  TaskTemplate: {ContainerSpec: {Image: 'app', Env: [env]}},
  Mode: {Replicated: {Replicas: replicas}},
  ...more,
});

async function live() {
  await showNodes();
  const [worker] = await docker.listNodes({filters: {role: ['worker']}});
  const node = docker.getNode(worker.ID);
  await node.update({
    version: worker.Version.Index, Role: 'worker', Availability: 'pause', Labels: {zone: 'a'}});
  await showNodes();
  const {Version} = await node.inspect();
  await node.update({version: Version.Index, Role: 'worker', Availability: 'active'});

  const web = await docker.createService(spec('web', 2, 'A=1'));
  await running('web', 2, 'A=1');
  const seen = await web.inspect();
  await web.update({version: seen.Version.Index, ...spec('web', 3, 'B=2')});
  await running('web', 3, 'B=2');
  await web.remove();
  await web.inspect().catch((gone) => say('service web is', gone.statusCode === 404 ? 'gone' : gone));

  const network = await docker.createNetwork({Name: 'shop_net', Driver: 'overlay', Labels: ofShop});
  for (const part of ['api', 'web']) {
    const more = {Labels: ofShop, Networks: [{Target: 'shop_net'}]};
    await docker.createService(spec('shop_' + part, 1, 'A=1', more));
  }
  const parts = await docker.listServices({filters: {label: ['com.docker.stack.namespace=shop']}});
  say('stack shop has', ...parts.map((part) => part.Spec.Name).sort());
  for (const part of parts) {
    await docker.getService(part.ID).remove();
  }
  await network.remove();
  const left = await docker.listNetworks({filters: {name: ['^shop_']}});
  say('networks left:', left.length);

  const data = Buffer.from('opensesame').toString('base64');
  await docker.createSecret({Name: 'key', Labels: {a: 'b'}, Data: data});
  const [secret] = await docker.listSecrets({filters: {name: ['key']}});
  say('secret', secret.Spec.Name, ...Object.entries(secret.Spec.Labels).map((label) => label.join('=')));
  await docker.getSecret(secret.ID).remove();
  say('secrets left:', (await docker.listSecrets()).length);
}

live().catch((failure) => {
  console.error(failure);
  process.exitCode = 1;
});
