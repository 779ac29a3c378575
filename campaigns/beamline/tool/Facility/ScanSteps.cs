namespace Beamline.Facility;

/// <summary>The steps from one frame to the decision where to measure next.</summary>
internal static class ScanSteps
{
    private const int MinMedianCount = 4;

    /// <summary>Writes whether the frame is usable; one taken while the beam was lost is not.</summary>
    public static void Check(Arguments arguments)
    {
        double median = GreyImage.Read(arguments.Text("--frame")).Pixels.Select(count => (double)count).Median();
        File.WriteAllText(arguments.Text("--out"), median >= MinMedianCount ? "true\n" : "false\n");
    }

    public static void Denoise(Arguments arguments) =>
        Denoiser.Apply(GreyImage.Read(arguments.Text("--frame"))).Write(arguments.Text("--out"));

    /// <summary>Writes the probability of each phase.</summary>
    public static void Classify(Arguments arguments)
    {
        double[] features = Classifier.FeaturesOf(GreyImage.Read(arguments.Text("--frame")));
        double[] phases = Classifier.Predict(Json.Read<float[]>(arguments.Text("--classifier")), features);
        Json.Write<float[]>(arguments.Text("--out"), [.. phases.Select(probability => (float)probability)]);
    }

    /// <summary>Adds the measurement to the map, and chooses the next position.</summary>
    public static void Reconstruct(Arguments arguments)
    {
        ScanPlan plan = Json.Read<ScanPlan>(arguments.Text("--plan"));
        float inclusion = Json.Read<float[]>(arguments.Text("--phases"))[(int)Sample.Inclusion];
        Measurement[] all = [.. plan.Measurements, new Measurement(plan.Next, inclusion)];
        Json.Write(arguments.Text("--out"), new ScanPlan(plan.Frames + 1, new PhaseMap(all).MostInformative(), all));
    }

    /// <summary>Asks for the same position again.</summary>
    public static void Retake(Arguments arguments)
    {
        ScanPlan plan = Json.Read<ScanPlan>(arguments.Text("--plan"));
        Json.Write(arguments.Text("--out"), plan with { Frames = plan.Frames + 1 });
    }
}
