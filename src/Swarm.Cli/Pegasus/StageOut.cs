using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Pegasus;

/// <summary>Saves the staged-out files of a running workflow under their logical names, as its jobs complete.</summary>
internal sealed class StageOut : IAsyncDisposable
{
    private readonly FlatDownload _download;
    private readonly CancellationTokenSource _stop;
    private readonly Task _following;

    internal StageOut(SwarmClient client, CampaignGraph graph, string folder, CancellationToken cancellationToken)
    {
        _download = new FlatDownload(client, graph.Id.Text, folder);
        _stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _following = _download.FollowAsync(graph, _stop.Token);
    }

    /// <summary>Saves the rest, once the campaign has ended.</summary>
    /// <returns>The number of saved files.</returns>
    internal async Task<int> FinishAsync(Terminal terminal, CancellationToken cancellationToken)
    {
        await _following.WaitAsync(cancellationToken);
        int saved = (await _download.FinishAsync(cancellationToken)).Count;
        terminal.Warn(_download.Warnings);
        return saved;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _following.WaitAsync(CancellationToken.None);
        _stop.Dispose();
    }
}
