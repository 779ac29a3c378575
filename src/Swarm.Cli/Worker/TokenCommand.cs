using System.CommandLine;
using Swarm.Cli.Ca;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Cli.Worker;

/// <summary><c>swarm worker token</c> and <c>revoke</c>: admit workers to an agent, and shut them out again.</summary>
internal static class TokenCommand
{
    private sealed record Options(string Group, string? Owner, TimeSpan Valid, string? File);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string?> group = new("GROUP")
        {
            Description = "The workers' group (default: the one whose workers are started by hand)",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Option<string?> owner = new("--owner") { Description = "Give them only this user's work", HelpName = "USER" };
        Option<TimeSpan> valid = CaOptions.Span("--valid", "How long it admits workers", TimeSpan.FromDays(30));
        Option<string?> file =
            new("--to") { Description = "Write it to a private file that is new or holds a token", HelpName = "FILE" };
        return binder.Bind(
            new Command("token", "Make a token with which any number of workers connect") { group, owner, valid, file },
            parsed => new Options(
                parsed.GetValue(group) ?? "", parsed.GetValue(owner), parsed.GetValue(valid), parsed.GetValue(file)),
            RunAsync);
    }

    internal static Command CreateRevoke(CommandBinder binder)
    {
        Argument<string> id = new("ID") { Description = "A token, allocation or worker of 'swarm worker list'" };
        return binder.Bind(
            new Command("revoke", "End a token, an allocation or a worker. Their attempts run elsewhere") { id },
            parsed => parsed.GetRequiredValue(id) is { Length: > 0 } text
                ? text : throw new FormatException("The ID is empty. See 'swarm worker list'."),
            async (name, context, cancellationToken) =>
            {
                using SwarmClient client = context.Connect();
                await SendAsync(client, new() { Revoke = name }, cancellationToken);
                context.Output.Write(new Report().Field("revoked", "revoked", name).WithQuiet(name));
                return ExitCode.Done;
            });
    }

    private static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        if (options.Owner is "" || options.File is "")
        {
            throw new FormatException("--owner and --to must not be empty. Give a value, or leave the option out.");
        }

        using SwarmClient client = context.Connect();
        V1.WorkerTokenRequest request = new()
        {
            Group = options.Group,
            Owner = options.Owner ?? "",
            ValidMicros = (long)options.Valid.TotalMicroseconds,
        };
        V1.WorkerTokenReply made = await SendAsync(client, request, cancellationToken);
        (string id, string token, string address) = (made.Id, made.Token, made.Address);
        if (options.File is { } path && TryWrite(path, token) is { } problem)
        {
            await SendAsync(client, new() { Revoke = id }, cancellationToken);
            throw new FormatException($"{problem} Name a new file with --to.");
        }

        // Standard output has only the token, so that it can be piped.
        Report report = new Report().Field("id", "", id).Field("address", "", address);
        (context.Form == OutputForm.Json ? context.Output : new QuietOutput(context.Terminal.Output))
            .Write(options.File is null ? report.Field("token", "", token).WithQuiet(token) : report);
        context.Terminal.WriteMessage(
            $"Token {id} is for {address}. Keep it secret, and run 'swarm worker start --token-file "
            + $"{Printable.Of(options.File ?? "FILE", 200)}' on each node.");
        if (HostPort.Read(address) is { IsLocal: true })
        {
            context.Terminal.WriteMessage("For workers on other hosts, set the agent's 'listen' and 'advertise'.");
        }

        return ExitCode.Done;
    }

    private static Task<V1.WorkerTokenReply> SendAsync(
        SwarmClient client, V1.WorkerTokenRequest request, CancellationToken cancellationToken) =>
        client.Connection.CallAsync((c, r, o) => c.WorkerTokenAsync(r, o), request, cancellationToken);

    private static string? TryWrite(string path, string token)
    {
        try
        {
            // A worker reads its agent's new address from the file of its earlier token.
            if (new FileInfo(path) is { Exists: true, LinkTarget: null, Length: > 0 and < 4096 }
                && File.ReadAllText(path).StartsWith(token.Split('.')[0] + ".", StringComparison.Ordinal))
            {
                File.Delete(path);
            }

            using StreamWriter file = new(path, new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            });
            file.WriteLine(token);
            return null;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            return refused.Message;
        }
    }
}
