#!/usr/bin/env -S swarm campaign run
using Swarm.Sdk;

var campaign = new Campaign("hello");
Activity greet = campaign.Bash("greet", "echo hello, swarm > hello.txt").Writes("hello.txt");
Activity shout = campaign.Bash("shout", "tr a-z A-Z < hello.txt > loud.txt")
    .Reads(greet.Output).Writes("loud.txt");

CampaignRun run = await campaign.DispatchAsync();
return (await run.Completion).Succeeded ? 0 : 1;
