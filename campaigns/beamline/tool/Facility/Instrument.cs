using System.Diagnostics;

namespace Beamline.Facility;

/// <summary>
/// Stands in for the instrument's control program. It knows nothing of Swarm: it writes a frame into one folder, waits
/// for a new plan in another, and moves the sample.
/// </summary>
internal static class Instrument
{
    private const int CalibrationFrames = 200;
    private const int CalibrationSteps = 300;

    // The beam is lost during every ninth frame.
    private const int BeamLossPeriod = 9;

    private static readonly Detector s_detector = new(Background: 8, Signal: 1.6, ReadNoise: 0, HotShare: 0.02);
    private static readonly TimeSpan s_decisionLimit = TimeSpan.FromMinutes(3);

    public static void Run(Arguments arguments)
    {
        string root = arguments.Text("--root");
        string results = Directory.CreateDirectory(arguments.Text("--out")).FullName;
        int frames = arguments.Number("--frames", 40, (1, 500));
        int seed = arguments.Number("--seed", 7, (0, int.MaxValue));
        string scan = Directory.CreateDirectory(Path.Combine(root, "scan")).FullName;
        string planFile = Path.Combine(scan, "plan.json");

        ScanPlan plan = new(0, new Position(0.5, 0.5), []);
        Json.Write(Path.Combine(scan, "classifier.json"), Calibrate(Rng.For(seed, 0)));
        Json.Write(planFile, plan);

        List<double> seconds = [];
        using StreamWriter table = new(Path.Combine(results, "frames.csv")) { AutoFlush = true };
        table.WriteLine("frame,x,y,usable,seconds");
        for (int number = 1; number <= frames; number++)
        {
            ScanPlan before = plan;
            string path = Path.Combine(root, "frames", $"frame-{number:000}.pgm");
            Measure(plan.Next, number, Rng.For(seed, number)).Write($"{path}.part");
            long written = Stopwatch.GetTimestamp();
            File.Move($"{path}.part", path);
            plan = WaitForPlan(planFile, number);
            seconds.Add(Stopwatch.GetElapsedTime(written).TotalSeconds);

            bool isUsable = plan.Measurements.Length > before.Measurements.Length;
            table.WriteLine($"{number},{before.Next.X:F3},{before.Next.Y:F3},{(isUsable ? 1 : 0)},{seconds[^1]:F3}");
            Console.WriteLine(
                $"frame {number,3} at ({before.Next.X:F2}, {before.Next.Y:F2}): "
                + $"{(isUsable ? "measured" : "rejected")}, decided after {seconds[^1]:F2} s");
        }

        MapPicture.Write(Path.Combine(results, "map.svg"), plan.Measurements);
        Summarize(plan, seconds);
    }

    private static float[] Calibrate(Rng random)
    {
        Example[] references =
        [
            .. Enumerable.Range(0, CalibrationFrames).Select(Example.PhaseAt)
                .Select(phase => Example.Of(Denoiser.Apply(s_detector.Expose(phase, random)), phase)),
        ];
        return Classifier.Train(new float[Classifier.Weights], references, CalibrationSteps);
    }

    private static GreyImage Measure(Position at, int frame, Rng random) => s_detector.Expose(
        Sample.IsInclusion(at) ? Sample.Inclusion : Sample.Matrix,
        random,
        flux: frame % BeamLossPeriod == 0 ? 0.05 : 1);

    // Swarm publishes a file by renaming it, so a reader never sees half a plan.
    private static ScanPlan WaitForPlan(string path, int frame)
    {
        long began = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(began) < s_decisionLimit)
        {
            if (Json.Read<ScanPlan>(path) is { } plan && plan.Frames == frame)
            {
                return plan;
            }

            Thread.Sleep(10);
        }

        throw new TimeoutException($"no decision on frame {frame}; 'swarm campaign analyze' says why");
    }

    private static void Summarize(ScanPlan plan, List<double> seconds)
    {
        Measurement[] measured = plan.Measurements;
        int right = measured.Count(one => one.Inclusion > 0.5 == Sample.IsInclusion(one.At));
        int side = (int)Math.Ceiling(Math.Sqrt(measured.Length));
        PhaseMap raster =
            new([.. Position.Grid(side).Select(at => new Measurement(at, Sample.IsInclusion(at) ? 1 : 0))]);
        Console.WriteLine($"""

            frame to decision     median {seconds.Median():F2} s, longest {seconds.Max():F2} s
            frames                {plan.Frames}, of which {plan.Frames - measured.Length} rejected
            classified correctly  {right} of {measured.Length}
            overlap with truth    {Sample.OverlapWith(new PhaseMap(measured)):P0}
            raster of {side} x {side}       {Sample.OverlapWith(raster):P0}
            """);
    }
}
