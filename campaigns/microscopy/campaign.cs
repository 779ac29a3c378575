#!/usr/bin/env -S swarm campaign run

using Swarm.Sdk;

int models = Option("--models", 12);
int seed = Option("--seed", 7);
string? engine = Word("--engine");
string trainOn = Word("--train-on") ?? "";
string publishTo = Word("--publish-to") ?? "repository://published";
const string microscopy = "instrument://bin/microscopy";

var campaign = new Campaign("microscopy");

// 1. Simulate microscope images of a crystal, with their ground truth.
Activity images = campaign
    .Shell("simulate", $"./microscopy simulate --seed {seed} --out @agentdir/images", script: microscopy)
    .Writes("@agentdir/images")
    .On("instrument");

// 2. Train a grid of detectors on half of the images, each on any free agent. With --engine map, dask or slurm,
//    the whole grid is one activity on one agent.
const string train = "./microscopy train --images images --sigma {sigma} --threshold {threshold} --out {model}.json";
string[][] grid = [.. Grid(models)];
Activity[] trained = engine is null
    ? [.. grid.Select(point => Trained(
        campaign.Shell($"train {point[0]}", Fill(point), script: microscopy).Needs(cores: 1), point))]
    : [Trained(
        campaign.Map("train", train, script: microscopy, engine: engine)
            .ForEach("model sigma threshold", grid.Select(point => string.Join(' ', point)))
            .Needs(cores: engine == "slurm" ? 1 : 2), grid)];

// 3. Select the best detector on the other half.
Activity best = campaign
    .Shell("select", "./microscopy select --models . --images images --metric loss_2 --out best", script: microscopy)
    .Reads([images.Output, .. trained.Select(t => t.Output)])
    .Writes("best");

// 4. Publish it, with a picture of its detections.
campaign.Transfer("publish", from: best.Output, to: publishTo);

// Dispatch the campaign and follow it
CampaignRun run = await campaign.DispatchAsync();
return (await run.Completion).Succeeded ? 0 : 1;

Activity Trained(Activity activity, params string[][] points) => activity
    .Reads(images.Output)
    .Writes([.. points.Select(point => $"{point[0]}.json")])
    .On(trainOn).Retry(2).Within(TimeSpan.FromMinutes(5));

// Four thresholds for each smoothing width (in pixels).
static IEnumerable<string[]> Grid(int models) => Enumerable.Range(0, models).Select(i => new[]
    { $"model-{i + 1:00}", $"{0.5 + (0.5 * (i / 4)):F1}", $"{0.2 * (1 + (i % 4)):F1}" });

static string Fill(string[] point) =>
    train.Replace("{model}", point[0]).Replace("{sigma}", point[1]).Replace("{threshold}", point[2]);

int Option(string name, int otherwise) => Word(name) is { } word ? int.Parse(word) : otherwise;

string? Word(string name) =>
    Array.IndexOf(args, name) is >= 0 and int at && at + 1 < args.Length ? args[at + 1] : null;
