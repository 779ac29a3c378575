using System.CommandLine;
using Swarm.Analysis.Client;
using Swarm.Analysis.Provenance;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Data;

/// <summary><c>swarm data lineage</c>: traces outputs back to their raw inputs.</summary>
internal static class LineageCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(string Reference);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> reference = new("REF")
        {
            Description = "CAMPAIGN/ACTIVITY, CAMPAIGN/ACTIVITY/path, AGENT://path, a SHA-256 digest, or a local file",
        };
        return binder.Bind(
            new Command("lineage", "Trace an output back to its raw inputs") { reference },
            parsed => new Options(parsed.GetRequiredValue(reference)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        Lineage lineage = await ReadAsync(client, options.Reference, cancellationToken);
        context.Output.Write(
            context.Form == OutputForm.Table ? LineageReports.Text(lineage) : LineageReports.Full(lineage));
        return ExitCode.Done;
    }

    // A download folder may have a campaign's name, so a reference takes precedence over a local file.
    private static async Task<Lineage> ReadAsync(
        SwarmClient client, string reference, CancellationToken cancellationToken)
    {
        bool isLocalPath = reference.Split('/') is ["" or "." or "..", _, ..];
        try
        {
            if (!isLocalPath)
            {
                return await client.ReadLineageAsync(reference, cancellationToken);
            }
        }
        catch (SwarmException unknown) when (File.Exists(reference)
            && unknown.Code is ErrorCode.UnknownCampaign or ErrorCode.UnknownActivity or ErrorCode.BadReference)
        {
            // It is a local file.
        }

        Digest digest = await HashAsync(reference, cancellationToken);
        try
        {
            return await client.ReadLineageAsync(digest.ToString(), cancellationToken);
        }
        catch (SwarmException missing) when (missing.Code == ErrorCode.InputMissing)
        {
            throw new SwarmException(
                missing.Code, $"'{Printable.Of(reference)}' is not an output, or was changed: {missing.Message}",
                missing);
        }
    }

    private static async Task<Digest> HashAsync(string path, CancellationToken cancellationToken)
    {
        if (!File.Exists(path))
        {
            throw new FormatException($"There is no file '{Printable.Of(path)}'. Name a file, or CAMPAIGN/ACTIVITY.");
        }

        await using FileStream content = File.OpenRead(path);
        using DigestBuilder digest = new();
        byte[] buffer = new byte[1 << 20];
        for (int count; (count = await content.ReadAsync(buffer, cancellationToken)) > 0;)
        {
            digest.Append(buffer.AsSpan(0, count));
        }

        return digest.Finish();
    }
}
