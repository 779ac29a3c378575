using System.CommandLine;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Security.Administration;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Users;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Ca;

/// <summary><c>swarm ca user</c>: issues a user certificate on the host with the CA folder.</summary>
internal static class UserCommand
{
    private static readonly TimeSpan s_defaultLifetime = TimeSpan.FromDays(365);

    /// <summary>The command's options.</summary>
    /// <param name="Name">The user.</param>
    /// <param name="Groups">The user's groups.</param>
    /// <param name="Lifetime">The certificate's lifetime.</param>
    /// <param name="Folder">The CA folder, or null.</param>
    /// <param name="To">The folder for the key and certificate, or null for this account's.</param>
    internal sealed record Options(
        string Name, IReadOnlyList<string> Groups, TimeSpan Lifetime, string? Folder, string? To);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> name = new("NAME") { Description = "User name, shown as the owner of their campaigns" };
        Option<string[]> group = CaOptions.Group();
        Option<bool> isOperator = new("--operator")
        {
            Description = $"Add to the group '{UserGroups.Operators}', which may cancel, retry and read any campaign",
        };
        Option<TimeSpan> lifetime = CaOptions.Span("--good-for", "Lifetime of the certificate", s_defaultLifetime);
        Option<string?> folder = CaOptions.Folder();
        Option<string?> to = new("--to")
        {
            Description = "Folder for the key and certificate (default: $XDG_DATA_HOME/swarm/user)",
            HelpName = "DIR",
        };
        return binder.Bind(
            new Command(
                "user",
                "Create a user certificate for signing campaigns. Agents run the campaigns of the users and groups in "
                + "their 'allow' rules. Run this again to renew. For a user on another host, use 'swarm ca token "
                + "--user', so that the key is generated there")
            {
                name, group, isOperator, lifetime, folder, to,
            },
            parsed => new Options(
                parsed.GetRequiredValue(name),
                [
                    .. parsed.GetValue(group) ?? [],
                    .. parsed.GetValue(isOperator) ? (string[])[UserGroups.Operators] : [],
                ],
                parsed.GetValue(lifetime),
                parsed.GetValue(folder),
                parsed.GetValue(to)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        EnrolmentReport made = await MakeAsync(options, context, cancellationToken);
        context.Output.Write(new Report()
            .Field("name", "user", made.Name)
            .Field("groups", "groups", Cell.Of([.. options.Groups.Distinct(StringComparer.Ordinal)]))
            .Field("title", "swarm", made.Title)
            .Field("notAfterMicros", "valid until", Cell.Of(made.NotAfter))
            .Field("folder", "folder", made.Folder)
            .WithQuiet(made.Name));
        return ExitCode.Done;
    }

    /// <summary>Creates a user's key and certificate.</summary>
    /// <exception cref="FormatException">The name or a group is invalid.</exception>
    /// <exception cref="SwarmException">There is no CA, or the folder belongs to another user.</exception>
    internal static async Task<EnrolmentReport> MakeAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        CaOptions.RequireNames(options.Groups.Append(options.Name));
        CaFolders folders = new(context);
        string to = Path.GetFullPath(options.To ?? context.Locator.UserFolder);
        string folder = Path.GetFullPath(options.Folder ?? folders.Authority);
        Authority.CopyTrustListToUser(folder, to, context.Time);
        return await folders.EnrolLocallyAsync(
            new TokenRequest(PrincipalKind.User, options.Name, CaFolders.LocalTokenLifetime, options.Lifetime, folder)
            {
                Groups = [.. options.Groups.Distinct(StringComparer.Ordinal)],
            },
            to,
            cancellationToken);
    }

    /// <summary>The login name, reduced to a valid user name.</summary>
    internal static string NameOfAccount()
    {
        string name = new([.. Environment.UserName.ToLowerInvariant()
            .Where(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_').Take(AgentId.MaxLength)]);
        return AgentId.TryParse(name, out _) ? name : "owner";
    }
}
