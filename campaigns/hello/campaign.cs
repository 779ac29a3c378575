#!/usr/bin/env -S swarm campaign run
using Swarm.Sdk;
using static Swarm.Sdk.StepFile;

var c = new Campaign("hello");
var greet = c.Step("greet").Bash($"echo hello, swarm > {Out("hello.txt")}");
c.Step("shout").Bash($"tr a-z A-Z < {greet} > {Result("loud.txt")}");

CampaignRun run = await c.DispatchAsync();
return (await run.Completion).Succeeded ? 0 : 1;
