using Microsoft.Extensions.Logging;
using Swarm.Agent.Security.Certificates;

namespace Swarm.Agent.Security.Trust;

/// <summary>
/// Cancels sessions, such as peer links, when the peer's certificate expires or is revoked.
/// <c>IdentityMaintenance</c> runs the check once a second.
/// </summary>
internal sealed class CertificateMonitor(TrustStore trust)
{
    private const string Outlived = "began this session has expired; a renewed one begins the next";

    private readonly Lock _gate = new();
    private readonly List<Registration> _watched = [];

    /// <summary>
    /// How to log why a session ended, on either side. Every long session outlives a certificate that was renewed. If
    /// it was not, the refusal of the next session is the warning.
    /// </summary>
    internal static LogLevel LevelOf(string reason) =>
        reason.EndsWith(Outlived, StringComparison.Ordinal) ? LogLevel.Information : LogLevel.Warning;

    internal Registration Register(CertificateVerdict verdict, CancellationToken cancellationToken) =>
        Add(new(this, verdict, cancellationToken));

    /// <summary>Watches a user's call, which outlasts the certificate's expiry but not its revocation.</summary>
    internal Registration RegisterUntilRevoked(CertificateVerdict verdict, CancellationToken cancellationToken) =>
        Add(new(this, verdict, cancellationToken) { OutlivesExpiry = true });

    private Registration Add(Registration watched)
    {
        lock (_gate)
        {
            _watched.Add(watched);
        }

        return watched;
    }

    /// <summary>Cancels the sessions whose certificates are no longer valid.</summary>
    internal void CancelInvalid()
    {
        Registration[] all;
        lock (_gate)
        {
            all = [.. _watched];
        }

        foreach (Registration one in all)
        {
            if (one.Reason is null && (one.OutlivesExpiry
                ? trust.GetRevocationReason(one.Verdict) : trust.GetRejectionReason(one.Verdict)) is not null)
            {
                one.Cancel(trust.GetRevocationReason(one.Verdict)
                    ?? $"the certificate with which {one.Verdict.Who} {Outlived}");
            }
        }
    }

    /// <summary>A monitored session. Dispose of it when the session ends.</summary>
    internal sealed class Registration : IDisposable
    {
        private readonly CertificateMonitor _owner;
        private readonly CancellationTokenSource _ending;
        private volatile string? _reason;

        internal Registration(CertificateMonitor owner, CertificateVerdict verdict, CancellationToken cancellationToken)
        {
            _owner = owner;
            Verdict = verdict;
            _ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            Token = _ending.Token;
        }

        internal CertificateVerdict Verdict { get; }

        internal bool OutlivesExpiry { get; init; }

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

        internal void Cancel(string reason)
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
