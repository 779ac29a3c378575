using Swarm.Model;
using Swarm.Plugins;

namespace Swarm.IntegrationTests.Movers;

/// <summary>A site mover, loaded from this assembly. Each location has one file that contains its own path.</summary>
public sealed class ShelfMover : IDataMover
{
    public string Name => "shelf";

    public string Description => "what stands on the shelf";

    public IReadOnlyList<string> Schemes => ["cas"];

    public bool CanSend => false;

    public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult(new PluginReport(true, "1.0", []));

    public TimeSpan CostOf(int files) => TimeSpan.Zero;

    public ValueTask<IReadOnlyList<RemoteFile>> ListAsync(DataRef.Uri remote, CancellationToken cancellationToken) =>
        ValueTask.FromResult<IReadOnlyList<RemoteFile>>([new RemoteFile("", remote.Rest.Length)]);

    public async ValueTask FetchAsync(MoveRequest move, CancellationToken cancellationToken)
    {
        await File.WriteAllTextAsync(move.LocalPath, move.Remote.Rest, cancellationToken);
        move.Moved(move.Remote.Rest.Length);
    }

    public ValueTask SendAsync(MoveRequest move, CancellationToken cancellationToken) =>
        throw new SwarmException(ErrorCode.TransferFailed, "nothing is put on the shelf");
}
