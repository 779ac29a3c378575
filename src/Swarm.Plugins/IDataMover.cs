using Swarm.Model;

namespace Swarm.Plugins;

/// <summary>
/// Moves files between an agent and places outside the swarm by one method. An agent has those of
/// <see cref="BuiltInMovers"/>, and those that its site brings, as programs or in assemblies.
/// </summary>
/// <remarks>
/// A mover only moves: the agent keeps what came under its digest, verifies it, shares it among all who need it and
/// asks again where it broke off. What fails is a <see cref="SwarmException"/> whose code says whose matter it is:
/// <see cref="ErrorCode.CannotStart"/> when the method itself is missing on either side, so that another one is tried.
/// </remarks>
public interface IDataMover
{
    /// <summary>Its word for people: <c>rsync</c>.</summary>
    string Name { get; }

    /// <summary>One line for people.</summary>
    string Description { get; }

    /// <summary>The schemes of the references that it can follow: <c>http</c>.</summary>
    IReadOnlyList<string> Schemes { get; }

    /// <summary>Whether it can also take files there.</summary>
    bool CanSend { get; }

    /// <summary>Looks whether it works on this machine, and what is missing.</summary>
    ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken);

    /// <summary>
    /// What it takes to move so many files, apart from their bytes: the cheapest method for a place is tried first.
    /// </summary>
    TimeSpan CostOf(int files);

    /// <summary>
    /// The mover that acts for a campaign's owner. Return another object if it uses credentials that not every owner
    /// may use: the agent then shares its transfers and cached files with no other owner.
    /// </summary>
    IDataMover ForOwner(DataOwner owner) => this;

    /// <summary>
    /// The files at a place, in any order: one with an empty path when the place is a file, else all of its folder.
    /// </summary>
    /// <exception cref="SwarmException">There is nothing, or the place does not answer.</exception>
    ValueTask<IReadOnlyList<RemoteFile>> ListAsync(DataRef.Uri remote, CancellationToken cancellationToken);

    /// <summary>Brings files here. What an earlier try left of them is there, and is gone on from.</summary>
    /// <exception cref="SwarmException">Not all of them came; what did stays.</exception>
    /// <exception cref="IOException">They cannot be written here.</exception>
    ValueTask FetchAsync(MoveRequest move, CancellationToken cancellationToken);

    /// <summary>Takes files there, over older ones of the same names. A reader never sees half of one.</summary>
    /// <exception cref="SwarmException">Not all of them went.</exception>
    ValueTask SendAsync(MoveRequest move, CancellationToken cancellationToken);
}
