using Swarm.Core.Messages;

namespace Swarm.Simulation.World;

/// <summary>
/// The files that activities name by a path at an agent, and the copies that other agents have cached.
/// </summary>
internal sealed class SimFiles
{
    /// <summary>The rate of every link.</summary>
    internal const long BytesPerMilli = 100_000;

    private const long DefaultBytes = 216 * 1024;

    private readonly HashSet<(AgentId Agent, DataRef.At File)> _cached = [];
    private readonly HashSet<AgentId> _warm = [];

    /// <summary>The sizes by path; other files are small.</summary>
    internal IReadOnlyDictionary<string, long> Sizes { get; set; } = new Dictionary<string, long>();

    /// <summary>How much longer an agent's first transfer of an output takes.</summary>
    internal long ColdMicros { get; set; }

    /// <summary>Whether holders ignore size queries.</summary>
    internal bool HidesSizes { get; set; }

    /// <summary>The start-up time of an agent's next transfer of an output.</summary>
    internal long TakeColdMicros(SimAgent agent) => _warm.Add(agent.Id) ? ColdMicros : 0;

    /// <summary>Answers a size query.</summary>
    internal DataOffer? Offer(SimAgent holder, DataRef.At file) =>
        HidesSizes ? null : new DataOffer(holder.Id, $"{holder.Id}:1", SizeOf(file), default, 0);

    /// <summary>How long it really takes to bring an activity's files to an agent now.</summary>
    internal long MoveMicros(SimAgent agent, ActivitySpec spec) => Missing(agent, spec).Sum(MicrosOf);

    /// <summary>The total size of an activity's URLs, if <see cref="Sizes"/> has them.</summary>
    internal long MeasureUrls(ActivitySpec spec) =>
        spec.Inputs.Sum(input => input.Ref is DataRef.Uri url ? Sizes.GetValueOrDefault(url.BaseName) : 0);

    /// <summary>Puts an activity's files into an agent's cache and reports the transfers.</summary>
    internal void Arrive(SimProcess process, ActivitySpec spec)
    {
        foreach (DataRef.At file in Missing(process.Agent, spec).ToArray())
        {
            _cached.Add((process.Agent.Id, file));
            process.Post(
                new AgentInput.TransferMeasured(AgentId.Parse(file.Place.Agent!), SizeOf(file), MicrosOf(file)));
        }
    }

    private IEnumerable<DataRef.At> Missing(SimAgent agent, ActivitySpec spec) =>
        spec.Inputs.Select(input => input.Ref).OfType<DataRef.At>().Where(
            file => !agent.Capabilities.MatchesPlacement(agent.Id, file.Place) && !_cached.Contains((agent.Id, file)));

    private long SizeOf(DataRef.At file) => Sizes.GetValueOrDefault(file.Path, DefaultBytes);

    private long MicrosOf(DataRef.At file) => 500 + (SizeOf(file) * 1000 / BytesPerMilli);
}
