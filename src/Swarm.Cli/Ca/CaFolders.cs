using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Security.Administration;
using Swarm.Model;

namespace Swarm.Cli.Ca;

/// <summary>Locates the folders of the CA and of this host's agents.</summary>
internal sealed class CaFolders(CommandContext context)
{
    /// <summary>The lifetime of a token that the issuing command redeems itself.</summary>
    internal static readonly TimeSpan LocalTokenLifetime = TimeSpan.FromMinutes(1);

    /// <summary>The default CA folder: <c>$XDG_DATA_HOME/swarm/ca</c>.</summary>
    internal string Authority => Path.Combine(context.Locator.DataRoot, "ca");

    /// <summary>The state folders of the agents of this host.</summary>
    internal IReadOnlyList<string> Agents => [.. Names.Select(context.StateOf)];

    private IEnumerable<string> Names => !Directory.Exists(context.Locator.StateRoot) ? []
        : new DirectoryInfo(context.Locator.StateRoot).EnumerateDirectories().Select(folder => folder.Name)
            .Order(StringComparer.Ordinal);

    /// <summary>
    /// Selects the issuer: the named agent or folder; else the first agent on this host with a valid issuer grant,
    /// because other hosts can reach it; else the CA.
    /// </summary>
    /// <exception cref="SwarmException">There is none.</exception>
    internal (EnrolmentAdmin Admin, string? Agent) Find(IssuerSelector choice)
    {
        if (choice.Agent is { } name)
        {
            return (EnrolmentAdmin.OfAgent(context.StateOf(name), context.Time)
                ?? throw new SwarmException(
                    ErrorCode.PeerRefused,
                    $"Agent '{name}' of this host cannot enrol others. Make it an issuer with 'swarm ca token --issuer "
                    + $"--for {name}' and 'swarm ca join' with that token."), name);
        }

        if (choice.Folder is null && !choice.OnlyAuthority)
        {
            foreach (string agent in Names)
            {
                if (EnrolmentAdmin.OfAgent(context.StateOf(agent), context.Time) is { } issuer
                    && issuer.Report.NotAfter > context.Time.GetUtcNow())
                {
                    return (issuer, agent);
                }
            }
        }

        return (EnrolmentAdmin.OfAuthority(Path.GetFullPath(choice.Folder ?? Authority), context.Time), null);
    }

    /// <summary>Enrols an agent or user directly, on the host with the CA folder.</summary>
    /// <param name="request">The principal and the CA folder.</param>
    /// <param name="into">The folder for the key and certificate.</param>
    /// <param name="cancellationToken">Cancels the enrolment.</param>
    /// <exception cref="SwarmException">There is no CA, or the folder belongs to another principal.</exception>
    internal async Task<EnrolmentReport> EnrolLocallyAsync(
        TokenRequest request, string into, CancellationToken cancellationToken)
    {
        EnrolmentAdmin issuer = EnrolmentAdmin.OfAuthority(request.Place, context.Time);
        string token = await issuer.NewTokenAsync(request, cancellationToken);
        return await HostEnrolment.JoinAsync(
            new HostEnrolmentRequest(token, request.Name!, into), context.Time, cancellationToken);
    }
}
