namespace Swarm.Lab.Backends.Daemons;

/// <summary>The links between the agents of one run.</summary>
internal interface INetwork : IAsyncDisposable
{
    /// <summary>The matrix that the agents themselves emulate, as CSV; null if the network delays packets.</summary>
    string? EmulatedLatencies { get; }

    /// <summary>The bytes on each link so far; empty if they cannot be seen.</summary>
    IReadOnlyList<LinkRecord> Traffic { get; }

    /// <summary>The address on which an agent listens.</summary>
    string AddressOf(int agent);

    /// <summary>A wrapper command that places an agent's processes in the network.</summary>
    string[] PrefixOf(int agent);

    /// <summary>Impairs these links, and restores all others.</summary>
    Task SetAsync(IReadOnlyDictionary<(int From, int To), Impairment> links);

    /// <summary>A counter that grows while a fault of this kind affects packets on its links.</summary>
    Task<long> CountAsync(PlannedFault fault);
}
