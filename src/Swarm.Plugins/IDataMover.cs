using Swarm.Model;

namespace Swarm.Plugins;

/// <summary>
/// Transfers files between an agent and external storage by one method. An agent has the <see cref="BuiltInMovers"/>
/// and any that its site adds as programs or assemblies.
/// </summary>
/// <remarks>
/// A mover only transfers. The agent stores and verifies the content, shares it among activities, and retries broken
/// transfers. A failure is a <see cref="SwarmException"/> whose code classifies it; <see cref="ErrorCode.CannotStart"/>
/// means that the method is unavailable on either side, so another is tried.
/// </remarks>
public interface IDataMover
{
    /// <summary>The mover's name, such as <c>rsync</c>.</summary>
    string Name { get; }

    /// <summary>A one-line description.</summary>
    string Description { get; }

    /// <summary>The URI schemes that it handles, such as <c>http</c>.</summary>
    IReadOnlyList<string> Schemes { get; }

    /// <summary>Whether it can also upload.</summary>
    bool CanSend { get; }

    /// <summary>Checks whether the mover works on this machine, and reports what is missing.</summary>
    ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken);

    /// <summary>
    /// The estimated overhead of transferring this many files, excluding their bytes. The cheapest mover for a location
    /// is tried first.
    /// </summary>
    TimeSpan CostOf(int files);

    /// <summary>
    /// The mover that acts for a campaign's owner. Return another object if it uses credentials that not every owner
    /// may use: the agent then shares its transfers and cached files with no other owner.
    /// </summary>
    IDataMover ForOwner(DataOwner owner) => this;

    /// <summary>
    /// Lists a location in any order: one entry with an empty path for a file, or all files below a folder.
    /// </summary>
    /// <exception cref="SwarmException">The location does not exist or is unreachable.</exception>
    ValueTask<IReadOnlyList<RemoteFile>> ListAsync(DataRef.Uri remote, CancellationToken cancellationToken);

    /// <summary>Downloads files, resuming from what an earlier try left.</summary>
    /// <exception cref="SwarmException">The download is incomplete; partial files are kept.</exception>
    /// <exception cref="IOException">The local files cannot be written.</exception>
    ValueTask FetchAsync(MoveRequest move, CancellationToken cancellationToken);

    /// <summary>Uploads files, replacing those with the same names. A reader never sees a partial file.</summary>
    /// <exception cref="SwarmException">The upload is incomplete.</exception>
    ValueTask SendAsync(MoveRequest move, CancellationToken cancellationToken);
}
