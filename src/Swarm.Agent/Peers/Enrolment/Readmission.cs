using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Trust;

namespace Swarm.Agent.Peers.Enrolment;

/// <summary>
/// Replaces this agent's expired certificate. An issuer signs its own; another agent needs <c>swarm ca readmit</c>.
/// </summary>
internal sealed class Readmission(
    AgentOptions options, IIssuanceRules rules, ILogger<Readmission> log, TimeProvider time)
{
    /// <summary>How often an agent that waits for its operator asks again.</summary>
    internal static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    private readonly IdentityFolder _folder = IdentityFolder.OfAgent(options.State);

    /// <summary>What an operator does for an expired agent.</summary>
    internal static string RemedyFor(string agent) =>
        $"run 'swarm ca readmit {agent}' on an issuer's host, or enrol it again with 'swarm ca join'";

    /// <summary>Why an agent's stored certificate needs this, with the remedy; null if it does not.</summary>
    /// <exception cref="SwarmException">It cannot be read.</exception>
    internal static string? DescribeProblem(AgentOptions agent, DateTimeOffset now)
    {
        IdentityFolder folder = IdentityFolder.OfAgent(agent.State);
        (DateTimeOffset start, DateTimeOffset end) = folder.ReadValidity();
        string? what = end <= now ? $"expired at {end:u}: "
            : start > now ? $"is not valid until {start:u}: synchronize the clocks; if this one is right, " : null;
        return what is null ? null : $"the certificate of agent {agent.Name} {what}"
            + (folder.HasIssuerGrant ? $"run 'swarm ca delegate {agent.Name}' here with the CA's folder, or " : "")
            + RemedyFor(agent.Name);
    }

    /// <summary>Replaces the certificate if it has expired or is dated ahead, and is valid otherwise.</summary>
    /// <param name="members">Addresses to ask besides the seeds.</param>
    /// <param name="cancellationToken">Ends the calls.</param>
    /// <returns>Why it was not replaced, with the remedy; null if it was, or if that does not apply.</returns>
    internal async Task<string?> TryAsync(IEnumerable<string> members, CancellationToken cancellationToken)
    {
        if (DescribeProblem(options, time.GetUtcNow()) is not { } problem)
        {
            return null;
        }

        TrustStore trust = TrustStore.Load(_folder.TrustFile, log, time);
        string pem = await File.ReadAllTextAsync(_folder.CertificateFile, cancellationToken);
        CertificateVerdict expired = trust.ValidateDespiteExpiry(pem);
        if (expired.Who?.Name != options.Name)
        {
            return null;
        }

        if (expired.Chain.Select(one => one.EnrolledAt ?? one.IssuedAt).Max() > time.GetUtcNow())
        {
            // The clock is behind the enrolment or the grant, so no certificate would be valid.
            return problem;
        }

        using EnrolmentKeys keys = new(_folder, isIssuer: false, log, time);
        EnrolmentRequest request = keys.Request(options.Name);
        async Task<EnrolmentResult> AskAsync(string? endpoint, string? through)
        {
            if (endpoint is null)
            {
                using CertificateIssuer own = _folder.OpenIssuer(trust, rules, log, time)!;
                return await own.ReissueAsync(expired, request.Request, cancellationToken);
            }

            using EnrolmentClient client = new(endpoint, options.Peers, time, through);
            return await client.ReadmitAsync(pem, request, cancellationToken);
        }

        List<string> reasons = [];
        List<string?> reached = [];
        foreach ((string? endpoint, string? through) in WaysToAsk(members, reached))
        {
            try
            {
                // The reply's trust list is adopted only if it is newer, so that it cannot undo a revocation.
                EnrolmentResult enrolled = await AskAsync(endpoint, through);
                trust.TryAdopt(enrolled.Trust);
                keys.Save(enrolled with { Trust = trust.Text }, TrustBundle.FingerprintOf(trust.Bundle.Roots[^1]));
                return null;
            }
            catch (SwarmException refused)
            {
                reasons.Add(refused.Message);
                reached.Add(refused.Code == ErrorCode.PeerUnreachable ? null : endpoint);
            }
        }

        return problem + (reasons.Count == 0 ? "" : $" ({string.Join("; ", reasons.Take(3))})");
    }

    // This agent itself, each peer, and then the unreachable peers through the first that has answered meanwhile.
    private IEnumerable<(string? Endpoint, string? Through)> WaysToAsk(
        IEnumerable<string> members, List<string?> reached)
    {
        IEnumerable<string?> peers =
            options.Join.Union(new SeedFile(options.State).Read().Reverse()).Union(members).Except([options.Endpoint]);
        foreach (string? endpoint in _folder.HasIssuerGrant ? peers.Prepend(null) : peers)
        {
            yield return (endpoint, null);
        }

        string? member = reached.Find(endpoint => endpoint is not null);
        foreach (string? endpoint in member is null ? [] : peers.Except(reached).ToArray())
        {
            yield return (endpoint, member);
        }
    }
}
