using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Trust;
using Swarm.Protocol;
using static Swarm.Protocol.HealthFindings;
using HealthFinding = Swarm.Protocol.V1.HealthFinding;

namespace Swarm.Agent.Control.Health;

/// <summary>Finds the certificates that will expire unless an operator acts.</summary>
internal static class CertificateChecks
{
    private static readonly TimeSpan s_urgent = TimeSpan.FromDays(30);
    private static readonly TimeSpan s_notice = TimeSpan.FromDays(365);

    /// <summary>Checks an agent's certificate and its issuer grant.</summary>
    internal static IEnumerable<HealthFinding> OfAgent(AgentIdentity identity, string[] replicas, DateTimeOffset now)
    {
        string name = identity.Agent.Text;
        string what = $"the certificate of {name} {DescribeExpiry(identity.NotAfter, now)}";
        if (identity.Trust.GetRevocationReason(identity.Verdict) is { } revoked)
        {
            yield return Problem(Certificate, name, $"{name} is not trusted", revoked);
        }
        else if (identity.NotAfter <= now)
        {
            yield return Problem(Certificate, name, what, Readmission.RemedyFor(name));
        }
        else if (identity is { IsRenewalDue: true, RenewalFailure: { } failure })
        {
            yield return Problem(
                Certificate,
                name,
                $"{what} and cannot be renewed ({failure})",
                "start its issuer, or renew the issuer's grant with 'swarm ca delegate ISSUER'");
        }

        if (identity is { Issuer.NotAfter: var end, Trust.Bundle: { IsThrowaway: false } trust }
            && end < EndOf(trust) && end - now <= s_notice)
        {
            string local = $"'swarm ca delegate {name}' on its host";
            yield return Problem(
                Certificate,
                name,
                $"the issuer grant of {name} {DescribeExpiry(end, now)}, with every certificate that it issued",
                "with the CA's folder, run "
                    + (replicas.Contains(name) ? $"'swarm pool replicate {string.Join(' ', replicas)}', or " : "")
                    + local).AsNote(end - now > s_urgent);
        }
    }

    /// <summary>Checks the CA's own certificate.</summary>
    internal static IEnumerable<HealthFinding> OfAuthority(TrustBundle trust, DateTimeOffset now) =>
        EndOf(trust) is var end && end - now > s_notice ? [] :
        [
            Problem(Certificate, "", $"the CA's certificate {DescribeExpiry(end, now)}", "run 'swarm ca rotate'")
                .AsNote(end - now > s_urgent * 3),
        ];

    /// <summary>Checks that the CA survives its host. Swarm cannot know of other backups, so this is a note.</summary>
    internal static HealthFinding? OfCopies(TrustBundle trust, int members) => trust switch
    {
        { IsThrowaway: true } => null,
        { IsSaved: true } => members > 1 ? null : Problem(
            Certificate,
            "",
            "the saved CA may have only one copy, because there is no other member",
            "add one with 'swarm invite NEW', or keep the file of 'swarm ca save --to FILE' elsewhere").AsNote(),
        _ => Problem(
            Certificate,
            "",
            $"the CA has one copy{(trust.Saved is null ? "" : " since its key was rotated")}: if its host is lost, "
                + "nobody can operate the swarm",
            "run 'swarm ca save' on that host").AsNote(),
    };

    /// <summary>Checks that the evicted among the log's former hosts can no longer enrol anybody.</summary>
    internal static IEnumerable<HealthFinding> OfFormerHosts(
        TrustBundle trust, Protocol.V1.ReplicaSet set, IEnumerable<Protocol.V1.AgentEntry> agents) =>
        from name in set.Former.Union(set.Retired.Select(server => server.Agent))
        where !trust.IsThrowaway && !trust.HasRevoked(name)
            && agents.Any(agent => agent.Agent == name && agent.State == "evicted")
        select Problem(
            Certificate,
            name,
            $"{name} has held the log and is evicted, but its keys are still valid",
            $"run 'swarm ca revoke {name} --keep-enrolled'; if it had the CA and its disk may be in other hands, also "
                + "see 'swarm ca rotate --help'").AsNote();

    /// <summary>Tells a caller without a certificate how the owner gets the rights that repairs need.</summary>
    internal static HealthFinding OfMissingOperator(TrustBundle trust) => Problem(
        Certificate,
        "",
        "inviting, replacing and evicting hosts needs an operator, which this account is not",
        "use an operator's account; if the CA's host is lost, first " + (trust.IsSaved
            ? "run 'swarm ca restore' here, with the recovery key"
            : "run 'swarm ca user NAME --operator --group founder --folder DIR' with a backup of its folder")).AsNote();

    private static DateTimeOffset EndOf(TrustBundle trust) => trust.Roots[^1].NotAfter.ToUniversalTime();
}
