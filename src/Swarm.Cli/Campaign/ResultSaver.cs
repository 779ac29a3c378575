using Swarm.Cli.Output;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Campaign;

/// <summary>Saves the results of a running campaign as its activities complete.</summary>
internal sealed class ResultSaver : IAsyncDisposable
{
    private readonly string _campaign;
    private readonly ResultDownload _download;
    private readonly CancellationTokenSource _stop;
    private readonly CancellationTokenSource _ended;
    private readonly Task _following;

    internal ResultSaver(
        SwarmClient client, string campaign, string folder, Terminal terminal, CancellationToken cancellationToken)
    {
        _campaign = campaign;
        _download = new ResultDownload(client, folder, terminal.Warn);
        _stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _ended = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        _following = _download.FollowAsync(campaign, _ended.Token, _stop.Token);
    }

    /// <summary>Saves the rest, once the campaign has ended.</summary>
    /// <returns>The number of saved files.</returns>
    internal async Task<int> FinishAsync(CancellationToken cancellationToken)
    {
        await _ended.CancelAsync();
        await _following.WaitAsync(cancellationToken);
        return (await _download.SaveAsync(_campaign, OutputScope.Final, cancellationToken)).Count;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _following.WaitAsync(CancellationToken.None);
        _download.Abandon();
        _ended.Dispose();
        _stop.Dispose();
    }
}
