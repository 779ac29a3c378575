using System.CommandLine;
using Swarm.Agent.Security.Administration;
using Swarm.Agent.Security.Certificates;
using Swarm.Cli.Output;
using Swarm.Sdk;

namespace Swarm.Cli.Ca;

/// <summary><c>swarm ca revoke</c>: revokes certificates.</summary>
internal static class RevokeCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(string NameOrSerial, bool IsUser, string Why, string? Folder);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> which = new("NAME|SERIAL")
        {
            Description = "A name, to revoke all certificates issued to it so far, or one serial number",
        };
        Option<bool> user = new("--user") { Description = "NAME is a user, not an agent" };
        Option<string> why = new("--why")
        {
            Description = "Reason, shown to the certificate's holder when it is rejected",
            HelpName = "TEXT",
            DefaultValueFactory = _ => "no reason given",
        };
        Option<string?> folder = CaOptions.Folder();
        return binder.Bind(
            new Command(
                "revoke",
                "Revoke certificates. Agents on this host are notified at once and propagate the revocation; "
                + "connections that use a revoked certificate are closed. The name can enrol again with a new token")
            {
                which,
                user,
                why,
                folder,
            },
            parsed => new Options(
                parsed.GetRequiredValue(which), parsed.GetValue(user), parsed.GetValue(why)!, parsed.GetValue(folder)),
            RunAsync);
    }

    internal static Task<int> RunAsync(Options options, CommandContext context, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        CaFolders folders = new(context);
        string folder = Path.GetFullPath(options.Folder ?? folders.Authority);
        PrincipalKind kind = options.IsUser ? PrincipalKind.User : PrincipalKind.Agent;
        Authority.Revoke(folder, kind, options.NameOrSerial, options.Why, context.Time);
        TrustListPublisher.Publish(folder, folders, context, new Report()
            .Field("revoked", "revoked", options.NameOrSerial)
            .WithQuiet(options.NameOrSerial));
        return Task.FromResult(ExitCode.Done);
    }
}
