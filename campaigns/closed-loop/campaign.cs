#!/usr/bin/env -S swarm campaign run
#:include model.cs
#:include plot.cs
using Swarm.Sdk;
using static Swarm.Sdk.StepFile;

var c = new Campaign("closed-loop");
string? microscope = c.Parameter<string?>("microscope", "The agent at the microscope", null);
c.Detached = new() { On = c.Parameter<string?>("program-on", "Where the program runs after --detach", null) };

Output Measure(string name, int key, params object[] arguments)
{
    Activity step = c.Step(name, key).Run("./acquire.sh", arguments).Stdout(Out("values")).AtMostOnce();
    return (microscope is null ? step : step.On(microscope)).Output["values"];
}

// A coarse survey comes first, and a person approves before the sample gets any more dose.
Output survey = Measure("survey", 4, "raster", 4);
var model = c.Step("prior").Call(() => Model.Empty.Learn(survey.Path));
await c.Step("review").Approval().After(model.Activity).WaitAsync();

// The model chooses where to measure next, until it is sure enough.
for (int round = 1; round <= 100; round++)
{
    Spot? spot = await c.Step("choose", round).Call(known => known.Choose(), model);
    if (spot is null) { break; }
    Output image = Measure("measure", round, "spot", spot.X, spot.Y);
    model = c.Step("learn", round).Call(known => known.Learn(image.Path), model);
}

// A fixed raster of at least as many measurements, and the truth, which only a simulation has.
int side = (int)Math.Ceiling(Math.Sqrt((await model).Spots.Length));
(Output raster, Output truth) = (Measure("raster", side, "raster", side), Measure("truth", 64, "raster", 64));
var picture = Result("comparison.svg");
Console.WriteLine(await c.Step("plot").Call(
    found => Plot.Compare(Model.Empty.Learn(truth.Path), found, Model.Empty.Learn(raster.Path), picture.Path), model));
