using Swarm.Core.Policies;

namespace Swarm.Simulation.Runs;

/// <summary>Runs one seed with its transcript, or many with their totals.</summary>
internal static class RunCommand
{
    private static readonly string[] s_flags =
    [
        "--small", "--trace", "--words", "--shrink", "--first", "--real", "--upgrade", "--resume", "--checkpoints",
        "--policies", "--dynamic", "--triggers", "--remakes", "--survivors", "--retention", "--workers", "--leases",
        "--links", "--values", "--steering", "--services",
    ];

    private static readonly string[] s_options =
        ["--seed", "--keep", "--from", "--count", "--minutes", "--jobs", "--state", "--policy", "--protocol"];

    internal static int Run(IReadOnlyList<string> args, Action<string> write)
    {
        Arguments arguments = Arguments.Parse(args, s_flags, s_options);
        SimOptions options = new()
        {
            Scale = arguments.Has("--small") ? SimScale.Small : SimScale.Schedule,
            Policy = PolicyOf(arguments.Text("--policy", nameof(PolicyKind.Swarm))),
            Keep = arguments.Numbers("--keep"),
            Trace = arguments.Has("--trace") || arguments.Has("--words") ? write : null,
            HasRealSignatures = arguments.Has("--real"),
            Protocol = (int)arguments.Number("--protocol", Core.Primitives.ProtocolVersion.Latest),
            IsUpgrading = arguments.Has("--upgrade"),
            IsTriggering = arguments.Has("--triggers"),
            IsResuming = arguments.Has("--resume"),
            HasSnapshots = arguments.Has("--checkpoints"),
            IsChangingPolicy = arguments.Has("--policies"),
            IsRemaking = arguments.Has("--remakes"),
            HasRetention = arguments.Has("--retention"),
            Workers = arguments.Has("--workers") ? 3 : 0,
            HasLeases = arguments.Has("--leases"),
            BreaksLinks = arguments.Has("--links"),
            HasValues = arguments.Has("--values"),
            HasSurvivors = arguments.Has("--survivors"),
            IsSteered = arguments.Has("--steering") || arguments.Has("--services"),
            HasServices = arguments.Has("--services"),
            IsDynamic = arguments.Has("--dynamic"),
            TracesMessages = arguments.Has("--words"),
        };
        return arguments.Has("--seed")
            ? RunOne((ulong)arguments.Number("--seed", 0), options, arguments.Has("--shrink"), write)
            : RunMany(arguments, options, write);
    }

    private static PolicyKind PolicyOf(string name) =>
        Enum.TryParse(name.Replace("-", ""), ignoreCase: true, out PolicyKind kind) ? kind
            : throw new ArgumentException(
                $"'{name}' is not a policy; choose from {string.Join(' ', Enum.GetNames<PolicyKind>())}");

    private static int RunOne(ulong seed, SimOptions options, bool shrinks, Action<string> write)
    {
        if (shrinks)
        {
            if (Shrinker.Shrink(seed, options) is not { } shrunk)
            {
                write($"seed {seed} does not fail");
                return 0;
            }

            options = options with { Keep = shrunk.Keep };
            write(shrunk.Wrong);
            write($"replay with --keep {string.Join(',', shrunk.Keep)}, which leaves");
            foreach (string fault in Shrinker.Describe(seed, options))
            {
                write($"  {fault}");
            }

            return 1;
        }

        SimulationTotals totals = new() { From = seed, Next = seed };
        new SeedRunner(options, totals, write).Run(seed + 1, TimeSpan.MaxValue, 1, false);
        write(totals.ToString());
        return totals.Failures.Count == 0 ? 0 : 1;
    }

    private static int RunMany(Arguments arguments, SimOptions options, Action<string> write)
    {
        string? path = arguments.Has("--state") ? arguments.Text("--state", "") : null;
        ulong from = (ulong)arguments.Number("--from", 1);
        SimulationTotals totals = SimulationTotals.Load(path, from);
        ulong end = from + (ulong)arguments.Number("--count", arguments.Has("--minutes") ? long.MaxValue / 2 : 1000);
        TimeSpan limit = TimeSpan.FromMinutes(arguments.Number("--minutes", 1_000_000));
        new SeedRunner(options, totals, write).Run(
            end, limit, (int)arguments.Number("--jobs", 1), arguments.Has("--first"));
        totals.Save(path);
        write(totals.ToString());
        return totals.Failures.Count == 0 ? 0 : 1;
    }
}
