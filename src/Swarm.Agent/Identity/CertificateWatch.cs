namespace Swarm.Agent.Identity;

/// <summary>
/// Cancels sessions, such as peer links, when the peer's certificate expires or is revoked.
/// <c>IdentityMaintenance</c> runs the check once a second.
/// </summary>
internal sealed class CertificateWatch(TrustStore trust)
{
    private readonly Lock _gate = new();
    private readonly List<Watched> _watched = [];

    internal Watched Begin(CertificateVerdict verdict, CancellationToken cancellationToken)
    {
        Watched watched = new(this, verdict, cancellationToken);
        lock (_gate)
        {
            _watched.Add(watched);
        }

        return watched;
    }

    /// <summary>Cancels the sessions whose certificates are no longer valid.</summary>
    internal void Look()
    {
        Watched[] all;
        lock (_gate)
        {
            all = [.. _watched];
        }

        foreach (Watched one in all)
        {
            if (one.Reason is null && trust.WhyNot(one.Verdict) is { } reason)
            {
                one.End(reason);
            }
        }
    }

    /// <summary>A monitored session. Dispose of it when the session ends.</summary>
    internal sealed class Watched : IDisposable
    {
        private readonly CertificateWatch _owner;
        private readonly CancellationTokenSource _ending;
        private volatile string? _reason;

        internal Watched(CertificateWatch owner, CertificateVerdict verdict, CancellationToken cancellationToken)
        {
            _owner = owner;
            Verdict = verdict;
            _ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            Token = _ending.Token;
        }

        internal CertificateVerdict Verdict { get; }

        /// <summary>Canceled when the session must end.</summary>
        internal CancellationToken Token { get; }

        /// <summary>Why the session was canceled; null while the certificate is valid.</summary>
        internal string? Reason => _reason;

        /// <inheritdoc/>
        public void Dispose()
        {
            lock (_owner._gate)
            {
                _owner._watched.Remove(this);
                _ending.Dispose();
            }
        }

        internal void End(string reason)
        {
            _reason = reason;
            lock (_owner._gate)
            {
                if (_owner._watched.Contains(this))
                {
                    _ending.CancelAfter(TimeSpan.Zero);
                }
            }
        }
    }
}
