using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;

namespace Swarm.Sdk;

/// <summary>A handle to data stored in the swarm. The data is transferred on request and verified on arrival.</summary>
public sealed class DataHandle
{
    private readonly SwarmClient _client;

    internal DataHandle(SwarmClient client, string reference)
    {
        _client = client;
        Reference = reference;
    }

    /// <summary>
    /// The data's reference: <c>CAMPAIGN/ACTIVITY</c>, optionally followed by the path of one file or folder.
    /// </summary>
    public string Reference { get; }

    /// <summary>Selects one file or folder.</summary>
    public DataHandle this[string path] => new(_client, $"{Reference}/{path}");

    /// <summary>Lists the files and their holders.</summary>
    /// <exception cref="SwarmException">The data is unknown, or no agent is reachable.</exception>
    public Task<DataPlaces> LocateAsync(CancellationToken cancellationToken = default) =>
        _client.LocateAsync(Reference, cancellationToken);

    /// <summary>
    /// Downloads the data. A single file is saved as <paramref name="path"/>, or into it if that is a folder; a folder
    /// or several files are saved below <paramref name="path"/>. A file gets its final name only once it is complete
    /// and verified. A file in its way is moved to <c>.swarm-old</c> beside it, with a warning on standard error,
    /// unless it is an unchanged earlier download.
    /// </summary>
    /// <param name="path">The file or folder to write.</param>
    /// <param name="cancellationToken">Cancels the download and removes partial files.</param>
    /// <returns>The full paths of the files written.</returns>
    /// <exception cref="SwarmException">The data is unknown, no agent has it, or its digest is wrong.</exception>
    /// <exception cref="IOException">The destination cannot be written.</exception>
    public Task<IReadOnlyList<string>> SaveAsAsync(string path, CancellationToken cancellationToken = default) =>
        new Download(_client, Reference).SaveAsync(path, cancellationToken);

    /// <summary>
    /// Downloads the data into a folder. Every file and empty folder keeps its relative path, even if there is only
    /// one.
    /// </summary>
    /// <param name="folder">The folder; it is created if it is missing.</param>
    /// <param name="cancellationToken">Cancels the download and removes partial files.</param>
    /// <returns>The full paths of the files written.</returns>
    /// <exception cref="SwarmException">The data is unknown, no agent has it, or its digest is wrong.</exception>
    /// <exception cref="IOException">The destination cannot be written.</exception>
    public Task<IReadOnlyList<string>> SaveIntoAsync(string folder, CancellationToken cancellationToken = default) =>
        new Download(_client, Reference).SaveIntoAsync(folder, cancellationToken);

    /// <summary>The data's reference.</summary>
    public override string ToString() => Reference;
}
