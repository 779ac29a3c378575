#!/usr/bin/env -S swarm campaign run

using Swarm.Sdk;
using static Swarm.Sdk.StepFile;

var c = new Campaign("microscopy");
var count = c.Parameter("models", "The number of detectors", 12);
var seed = c.Parameter("seed", "The seed of the images", 7);
var engine = c.Parameter<string?>("engine", "map, dask or slurm, to train them all in one activity", null);
var trainOn = c.Parameter("train-on", "The agent, tag or site that trains", "");
var publishTo = c.Parameter("publish-to", "The folder for the best detector", "repository://published");
const string microscopy = "instrument://bin/microscopy";

// 1. Simulate microscope images of a crystal, with their ground truth.
var images = c.Step("simulate").Run(microscopy, "simulate", "--seed", seed, "--out", Out("images")).On("instrument");

// 2. Train a grid of detectors on half of the images, each on any free agent: four thresholds for each smoothing width.
var grid = Enumerable.Range(0, count).Select(i => (
    Model: $"model-{i + 1:00}", Sigma: $"{0.5 + (0.5 * (i / 4)):F1}", Threshold: $"{0.2 * (1 + (i % 4)):F1}")).ToList();
List<Output> models = engine is null
    ? [.. grid.Select(p => Train(c.Step("train", p.Model), p.Sigma, p.Threshold, Out($"{p.Model}.json")).Output)]
    : TrainAsMap(engine);

// 3. Select the best detector on the other half.
var best = c.Step("select")
    .Run(microscopy, "select", "--models", models, "--images", images, "--metric", "loss_2", "--out", Out("best"));

// 4. Publish it, with a picture of its detections.
c.Transfer("publish", from: best.Output, to: publishTo);

CampaignRun run = await c.DispatchAsync();
return (await run.Completion).Succeeded ? 0 : 1;

Activity Train(StepBuilder step, string sigma, string threshold, object model) => step
    .Run(microscopy, "train", "--images", images, "--sigma", sigma, "--threshold", threshold, "--out", model)
    .On(trainOn).Retry(2).Within(TimeSpan.FromMinutes(5));

// The whole grid as one activity on one agent.
List<Output> TrainAsMap(string plugin)
{
    var map = Train(c.Step("train"), "{sigma}", "{threshold}", "{model}.json").By(plugin)
        .ForEach("model sigma threshold", grid.Select(p => $"{p.Model} {p.Sigma} {p.Threshold}"))
        .Writes([.. grid.Select(p => Out($"{p.Model}.json"))]).Needs(cores: plugin == "slurm" ? 1 : 2);
    return [.. grid.Select(p => map.Output[$"{p.Model}.json"])];
}
