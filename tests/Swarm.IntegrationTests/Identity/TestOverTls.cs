namespace Swarm.IntegrationTests.Identity;

/// <summary>Base class for tests of agents of one CA, with a 30 s timeout.</summary>
public abstract class TestOverTls : IDisposable
{
    private protected static readonly TimeSpan s_limit = TimeSpan.FromSeconds(30);

    private protected readonly TestAuthority _swarm = new();

    private readonly CancellationTokenSource _limit = new(s_limit);

    private protected CancellationToken Ct => _limit.Token;

    /// <inheritdoc/>
    public void Dispose()
    {
        _limit.Dispose();
        _swarm.Dispose();
        GC.SuppressFinalize(this);
    }
}
