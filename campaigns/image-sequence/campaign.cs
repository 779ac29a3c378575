#!/usr/bin/env -S swarm campaign run

using Swarm.Sdk;
using static Swarm.Sdk.StepFile;

var c = new Campaign("image-sequence");
var seed = c.Parameter("seed", "The seed of the cloud", 7);
var count = c.Parameter("frames", "The number of frames", 10);

// Render the frames in parallel.
var frames = Enumerable.Range(0, count)
    .Select(n => c.Step("frame", $"{n:00}").Run("./frame.sh", seed, n, count, Out("frame.jpg"))).ToList();

// Combine them into an animation.
var sequence = c.Step("animate").Run("./animate.sh", frames, Out("sequence.gif"));

c.Transfer("publish", from: sequence.Output, to: "repository://published");

CampaignRun run = await c.DispatchAsync();
return (await run.Completion).Succeeded ? 0 : 1;
