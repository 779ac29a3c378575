using Swarm.Cli.Output;
using Swarm.Formats.Pegasus.Outputs;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Pegasus;

/// <summary>Saves the staged-out files of a running workflow at their places, as its jobs complete.</summary>
internal sealed class StageOut : IAsyncDisposable
{
    private readonly FlatDownload _download;
    private readonly CancellationTokenSource _stop;
    private readonly Task _following;

    internal StageOut(
        SwarmClient client, string id, CampaignGraph? graph, string folder, OutputPlan? plan,
        Func<bool>? maySave, CancellationToken cancellationToken)
    {
        IEnumerable<string> PlacesOf(string activity, string name) => maySave?.Invoke() == false
            ? throw new IOException("The submit directory is gone, so no outputs are saved.")
            : plan!.PlacesOf(activity, name);
        _download = new FlatDownload(client, id, folder)
        {
            PlacesOf = plan is null ? null : PlacesOf,
            IsOutputSite = maySave is not null,
        };
        Folder = plan?.Describe() ?? Path.GetFullPath(folder);
        _stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _following = _download.FollowAsync(graph, _stop.Token);
    }

    /// <summary>The folders that receive the files, for a message.</summary>
    internal string Folder { get; }

    /// <summary>Receives the warnings if it ends before all files are saved; may be null.</summary>
    internal Terminal? Terminal { get; set; }

    /// <inheritdoc cref="FlatDownload.Saved"/>
    internal IEnumerable<(string Activity, string Name, string Path)> Saved => _download.Saved;

    /// <inheritdoc cref="FlatDownload.Warnings"/>
    internal IEnumerable<string> Warnings => _download.Warnings;

    /// <summary>Saves the rest, once the campaign has ended.</summary>
    /// <returns>The number of saved files.</returns>
    internal async Task<int> FinishAsync(Terminal terminal, CancellationToken cancellationToken)
    {
        await _following.WaitAsync(cancellationToken);
        try
        {
            return (await _download.FinishAsync(cancellationToken)).Count;
        }
        finally
        {
            terminal.Warn(_download.Warnings);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _following.WaitAsync(CancellationToken.None);
        Terminal?.Warn(_download.Abandon());
        _stop.Dispose();
    }
}
