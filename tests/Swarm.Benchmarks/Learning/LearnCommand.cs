using System.Globalization;
using Swarm.Benchmarks.Overlay;
using Swarm.Core.Primitives;
using Swarm.Overlay.Learned;

namespace Swarm.Benchmarks.Learning;

/// <summary>Trains the weights of the <c>dgro-dqn</c> builder and writes them into Swarm.Overlay's source.</summary>
internal static class LearnCommand
{
    private const string Source = "src/Swarm.Overlay/Learned/LearnedWeights.cs";
    private const string State = "artifacts/learning.bin";
    private const int LineLength = 118;
    private const int EvaluateEvery = 5_000;
    private const ulong Seed = 1;

    // Validation seeds start here, apart from the matrices from seed 1 that docs/benchmarks.md reports on.
    private const int HeldOut = 1001;

    // Keeps the checkpoint with the lowest sum of diameters, each relative to the published one.
    private static readonly (string Name, int Draws, double Published)[] s_kinds =
        [("uniform20", 100, 6.6), ("uniform456", 3, 20.4)];

    /// <summary>Trains or resumes training up to the given number of updates, keeping the best weights.</summary>
    internal static void Run(long updates)
    {
        Training training = new(Seed);
        (double before, double least) = (0, double.PositiveInfinity);
        if (File.Exists(State))
        {
            using BinaryReader file = new(File.OpenRead(State));
            (before, least) = (file.ReadDouble(), file.ReadDouble());
            training.Load(file);
        }

        Console.WriteLine("  updates   CPU s  diameters of new matrices: uniform 1..10, N=20; {4,5,6}, N=100");
        long evaluatedAt = training.Updates;
        while (true)
        {
            if (training.Updates / EvaluateEvery > evaluatedAt / EvaluateEvery || training.Updates >= updates)
            {
                evaluatedAt = training.Updates;
                double seconds = before + Environment.CpuUsage.TotalTime.TotalSeconds;
                double[] found = [.. s_kinds.Select(kind => Evaluate(training.Learned, kind.Name, kind.Draws))];
                double sum = found.Zip(s_kinds, (diameter, kind) => diameter / kind.Published).Sum();
                string kept = sum < least ? "kept" : "";
                Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
                    $"{training.Updates,9} {seconds,7:0}  {found[0],6:0.00} {found[1],6:0.00} {kept}"));
                if (sum < least)
                {
                    least = sum;
                    Write(training);
                }

                SaveState(training, seconds, least);
            }

            if (training.Updates >= updates)
            {
                return;
            }

            training.Play();
        }
    }

    private static double Evaluate(PolicyWeights weights, string name, int draws)
    {
        OverlayInstance instance = OverlayInstances.All(null).Single(one => one.Name == name);
        return Enumerable.Range(HeldOut, draws).Average(seed => new LearnedBuilder(weights)
            .Build(instance.Draw((ulong)seed), instance.Rings, new Rng(1)).Graph.Diameter().Latency);
    }

    private static void SaveState(Training training, double seconds, double least)
    {
        using (BinaryWriter file = new(File.Create(State + ".new")))
        {
            file.Write(seconds);
            file.Write(least);
            training.Save(file);
        }

        File.Move(State + ".new", State, overwrite: true);
    }

    private static void Write(Training training)
    {
        PolicyWeights learned = training.Learned;
        string lines = string.Join('\n', learned.ToString().Chunk(LineLength).Select(line => new string(line)));
        File.WriteAllText(Source, $$""""
            namespace Swarm.Overlay.Learned;

            /// <summary>Learned in {{training.Updates}} updates; docs/design/overlay.md says how to make it again.</summary>
            internal static class LearnedWeights
            {
                internal const string Digest = "{{learned.Digest()}}";

                internal const string Text = """
            {{lines}}
            """;
            }

            """");
    }
}
