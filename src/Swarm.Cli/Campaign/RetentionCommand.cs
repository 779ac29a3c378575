using System.CommandLine;
using System.CommandLine.Parsing;
using Swarm.Analysis.Statistics;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Wire;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Cli.Campaign;

/// <summary><c>swarm campaign retention</c>: shows or sets which finished campaigns the swarm keeps.</summary>
internal static class RetentionCommand
{
    private static readonly TimeSpan s_minAge = TimeSpan.FromDays(7);

    internal static Command Create(CommandBinder binder)
    {
        Option<TimeSpan> maxAge = AgeOption.Create("--max-age", "Delete campaigns this long after their end");
        Option<long> maxSize = new("--max-size")
        {
            Description = "Delete the oldest campaigns while their outputs at one agent exceed this, such as 500GiB",
            HelpName = "SIZE",
            CustomParser = ReadSize,
        };
        Option<TimeSpan> minAge = AgeOption.Create("--min-age", "--max-size deletes no younger campaign (default: 7d)");
        Option<bool> off = new("--off") { Description = "Keep all campaigns" };
        Option<bool> dryRun = new("--dry-run") { Description = "Count what would be deleted now, and change nothing" };
        Option<bool> yes = DeletionPrompt.CreateOption();
        return binder.Bind(
            new Command("retention", "Show or set when the finished campaigns of all users are deleted")
            {
                maxAge, maxSize, minAge, off, dryRun, yes,
            },
            parsed => (
                Limits: LimitsOf(
                    parsed.GetValue(maxAge), parsed.GetValue(maxSize), parsed.GetValue(minAge), parsed.GetValue(off)),
                IsDryRun: parsed.GetValue(dryRun),
                IsConfirmed: parsed.GetValue(yes)),
            (options, context, token) =>
                RunAsync(options.Limits, options.IsDryRun, options.IsConfirmed, context, token));
    }

    // A limit of zero is none. Null asks only for the limits in force.
    private static V1.RetentionLimits? LimitsOf(TimeSpan maxAge, long maxBytes, TimeSpan minAge, bool isOff)
    {
        if (maxAge == default && maxBytes == 0 && minAge == default)
        {
            return isOff ? new() : null;
        }

        if (isOff)
        {
            throw new SwarmException(ErrorCode.BadReference, "--off removes all limits. Give either it or limits.");
        }

        return new V1.RetentionLimits
        {
            MaxAgeMicros = maxAge.Ticks / TimeSpan.TicksPerMicrosecond,
            MaxBytes = maxBytes,
            MinAgeMicros = (maxBytes > 0 && minAge == default ? s_minAge : minAge).Ticks / TimeSpan.TicksPerMicrosecond,
        };
    }

    private static long ReadSize(ArgumentResult argument)
    {
        string text = argument.Tokens[0].Value;
        long bytes = NeedsDraft.BytesOf(text) ?? 0;
        if (bytes <= 0)
        {
            argument.AddError($"'{Printable.Of(text, 40)}' is not a size: use a number and a unit, such as 500GiB.");
        }

        return bytes;
    }

    private static async Task<int> RunAsync(
        V1.RetentionLimits? wanted, bool isDryRun, bool isConfirmed, CommandContext context,
        CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        if (wanted is not null && !isDryRun)
        {
            V1.RetentionReply due = await SendAsync(client, wanted, isDryRun: true, cancellationToken);
            string warning = $"this retention deletes {Quantities.Count(due.Expired, "campaign")} with "
                + $"{Quantities.Bytes(due.ExpiredBytes)} of outputs now, which cannot be undone";
            if (due.Expired > 0
                && !await DeletionPrompt.ConfirmAsync(warning, isConfirmed, context.Terminal, cancellationToken))
            {
                return ExitCode.Failed;
            }
        }

        V1.RetentionReply reply = await SendAsync(client, wanted, isDryRun, cancellationToken);
        V1.RetentionLimits limits = reply.Limits;
        string state = limits is { MaxAgeMicros: 0, MaxBytes: 0, MinAgeMicros: 0 } ? "off"
            : reply.Suspended ? "suspended" : "on";
        context.Output.Write(new Report()
            .Field("retention", "retention", state)
            .Field("maxAgeMicros", "max age", Cell.Of(CampaignMapper.Span(limits.MaxAgeMicros)))
            .Field("maxBytes", "max size", Cell.Bytes(limits.MaxBytes))
            .Field("minAgeMicros", "min age", Cell.Of(CampaignMapper.Span(limits.MinAgeMicros)))
            .Field("expired", "campaigns to delete now", Cell.Of(reply.Expired))
            .Field("expiredBytes", "their outputs", Cell.Bytes(reply.ExpiredBytes))
            .WithQuiet(state));
        if (isDryRun)
        {
            context.Terminal.WriteMessage("This is a dry run: the retention is unchanged.");
        }

        return ExitCode.Done;
    }

    private static Task<V1.RetentionReply> SendAsync(
        SwarmClient client, V1.RetentionLimits? limits, bool isDryRun, CancellationToken cancellationToken)
    {
        V1.RetentionRequest request = new() { Limits = limits, DryRun = isDryRun };

        // The agent could append a signed dry run.
        request.Order = limits is null || isDryRun ? null : client.Connection.ProveRequest(
            $"set-retention {limits.MaxAgeMicros} {limits.MaxBytes} {limits.MinAgeMicros}");
        return client.Connection.CallAsync((c, r, o) => c.RetentionAsync(r, o), request, cancellationToken);
    }
}
