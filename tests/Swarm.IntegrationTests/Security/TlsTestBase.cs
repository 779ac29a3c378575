namespace Swarm.IntegrationTests.Security;

/// <summary>Base class for tests of agents of one CA, with a 30 s timeout.</summary>
public abstract class TlsTestBase : IDisposable
{
    private protected static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);

    private protected readonly TestAuthority _swarm = new();

    private readonly CancellationTokenSource _limit = new(s_timeout);

    private protected CancellationToken Ct => _limit.Token;

    /// <inheritdoc/>
    public void Dispose()
    {
        _limit.Dispose();
        _swarm.Dispose();
        GC.SuppressFinalize(this);
    }
}
