using System.Text.Json;
using Beamline.Facility;
using Beamline.Federated;

// The steps of the facility and federated campaigns, one verb each. Exit codes: 0 done, 1 failed, 2 wrong usage.
Dictionary<string, (Action<Arguments> Run, string Usage)> verbs = new()
{
    ["instrument"] = (Instrument.Run, "--root DIR --out DIR [--frames N] [--seed N]"),
    ["check"] = (ScanSteps.Check, "--frame FILE --out FILE"),
    ["denoise"] = (ScanSteps.Denoise, "--frame FILE --out FILE"),
    ["classify"] = (ScanSteps.Classify, "--frame FILE --classifier FILE --out FILE"),
    ["reconstruct"] = (ScanSteps.Reconstruct, "--plan FILE --phases FILE --out FILE"),
    ["retake"] = (ScanSteps.Retake, "--plan FILE --out FILE"),
    ["acquire"] = (RoundSteps.Acquire, "--beamline NAME --out FILE [--seed N]"),
    ["begin"] = (RoundSteps.Begin, "--out FILE"),
    ["alone"] = (RoundSteps.TrainAlone, "--frames FILE --out FILE"),
    ["train"] = (RoundSteps.Train, "--frames FILE --history FILE --out FILE [--poison FACTOR]"),
    ["vote"] = (RoundSteps.Vote, "--frames FILE --history FILE --updates DIR --out FILE [--poison FACTOR]"),
    ["agree"] = (RoundSteps.Agree, "--history FILE --updates DIR --votes DIR --out FILE --done FILE [--accept all]"),
    ["evaluate"] = (Evaluation.Run, "--history FILE --alone DIR --out DIR [--seed N]"),
    ["plot"] = (AccuracyPlot.Run, "--results DIR... --out FILE"),
};

try
{
    if (args is not [string name, .. string[] options] || !verbs.TryGetValue(name, out var verb))
    {
        throw new UsageException("name a step");
    }

    string[] known = [.. verb.Usage.Split(' ', '[').Where(word => word.StartsWith("--", StringComparison.Ordinal))];
    verb.Run(Arguments.Parse(options, known));
    return 0;
}
catch (UsageException mistake)
{
    Console.Error.WriteLine($"beamline: {mistake.Message}");
    foreach ((string name, (_, string usage)) in verbs)
    {
        Console.Error.WriteLine($"usage: beamline {name} {usage}");
    }

    return 2;
}
catch (Exception failure) when (
    failure is IOException or UnauthorizedAccessException or InvalidDataException or JsonException or TimeoutException)
{
    Console.Error.WriteLine($"beamline: {failure.Message}");
    return 1;
}
