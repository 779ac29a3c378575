using Swarm.Sdk.Steering;

namespace Swarm.Sdk;

// How the campaign's program reads an output. Each method first waits as Activity.WaitAsync does.
public sealed partial class Output
{
    /// <summary>Waits for its step, and reads the file as text. A whole output must have only one file.</summary>
    /// <param name="cancellationToken">Stops waiting; the step goes on.</param>
    /// <exception cref="StepException">The step did not complete.</exception>
    /// <exception cref="SwarmException">It has no such file, or no agent is reachable.</exception>
    public Task<string> ReadTextAsync(CancellationToken cancellationToken = default) =>
        StepReader.ReadAsync(this, reader => reader.ReadTextAsync(), cancellationToken);

    /// <summary>Waits for its step, and downloads the file. The copy lasts until the program exits.</summary>
    /// <inheritdoc cref="ReadTextAsync"/>
    public Task<FileInfo> DownloadAsync(CancellationToken cancellationToken = default) =>
        StepReader.ReadAsync(this, reader => reader.DownloadAsync(), cancellationToken);

    /// <summary>
    /// Waits for its step, and lists the files below it in ordinal order. <c>output[path]</c> is each of them.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting; the step goes on.</param>
    /// <exception cref="StepException">The step did not complete.</exception>
    /// <exception cref="SwarmException">No agent is reachable.</exception>
    public Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken = default) =>
        StepReader.ReadAsync(this, reader => reader.ListAsync(), cancellationToken);
}
