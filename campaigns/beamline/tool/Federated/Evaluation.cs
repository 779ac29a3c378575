namespace Beamline.Federated;

/// <summary>Scores the shared and the local models on newly simulated frames, which no step has seen.</summary>
internal static class Evaluation
{
    private const int FramesPerBeamline = 400;

    public static void Run(Arguments arguments)
    {
        Round[] history = Json.Read<Round[]>(arguments.Text("--history"));
        string results = Directory.CreateDirectory(arguments.Text("--out")).FullName;
        Rng random = Rng.For(arguments.Number("--seed", 7, (0, int.MaxValue)), item: 0);
        Example[][] heldOut =
        [
            .. Detector.Beamlines.Values.Select(detector => Enumerable.Range(0, FramesPerBeamline)
                .Select(Example.PhaseAt).Select(phase => Example.Of(detector.Expose(phase, random), phase)).ToArray()),
        ];

        File.WriteAllLines(Path.Combine(results, "rounds.csv"),
        [
            "round,accepted,accuracy",
            .. history.Select(
                (round, i) => $"{i},{string.Join(' ', round.Accepted)},{Accuracies(round.Model).Average():F4}"),
        ]);
        File.WriteAllLines(Path.Combine(results, "models.csv"),
        [
            $"model,{string.Join(',', Detector.Beamlines.Keys)},all",
            Row("shared", history[^1].Model),
            .. Directory.GetFiles(arguments.Text("--alone")).Order(StringComparer.Ordinal)
                .Select(path => Row($"{Path.GetFileName(path)} alone", Json.Read<float[]>(path))),
        ]);
        Json.Write(Path.Combine(results, "model.json"), history[^1].Model);

        double[] Accuracies(float[] model) => [.. heldOut.Select(frames => Classifier.Accuracy(model, frames))];

        string Row(string name, float[] model)
        {
            double[] each = Accuracies(model);
            return $"{name},{string.Join(',', each.Append(each.Average()).Select(value => $"{value:F4}"))}";
        }
    }
}
