namespace Swarm.Simulation.World;

/// <summary>The steps of a program that calls a service, and holds an instrument for three rounds.</summary>
internal static class SimServiceSteps
{
    /// <summary>How many they are in all rounds.</summary>
    internal const int Count = (2 * SimSteering.Rounds) + 4;

    private const string Service = "brain";

    /// <summary>The instrument, which every agent has.</summary>
    internal static InstrumentUse Instrument { get; } = new("tem");

    internal static IEnumerable<ActivitySpec> Of(int round, ServiceRecovery recovery)
    {
        if (round == 1)
        {
            yield return Part(Service, ServiceRole.Host, recovery) with
            {
                Retries = recovery == ServiceRecovery.None ? 0 : 1000,
                Lease = TimeSpan.FromSeconds(5),
                ExpectedTime = TimeSpan.FromDays(1),
                TimeLimit = TimeSpan.FromDays(3),
            };
            yield return Hold("hold", HoldChange.Take);
        }

        yield return SimSteering.Step($"frame{round}") with { Instrument = Instrument };
        yield return Part($"call{round}", round % 3 == 0 ? ServiceRole.Read : ServiceRole.Change, recovery) with
        {
            After = [$"measure{round}"],
            Instrument = round % 2 == 0 ? Instrument : null,
        };
        if (round == 3)
        {
            yield return Hold("release", HoldChange.Release);
        }

        if (round == SimSteering.Rounds && recovery != ServiceRecovery.Restart)
        {
            yield return Part("dispose", ServiceRole.End, recovery) with { Plugin = "noop" };
        }
    }

    private static ActivitySpec Hold(string name, HoldChange change) =>
        SimSteering.Step(name) with { Instrument = Instrument with { Hold = change }, RunsEachTime = true };

    private static ActivitySpec Part(string name, ServiceRole role, ServiceRecovery recovery) =>
        SimSteering.Step(name) with
        {
            Plugin = FunctionCalls.Plugin,
            Outputs = [],
            Resources = new(0),
            Service = new(Service, role, recovery),
        };
}
