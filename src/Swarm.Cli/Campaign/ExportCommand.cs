using System.CommandLine;
using System.Text;
using Swarm.Analysis.Client;
using Swarm.Analysis.Provenance;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Formats;

namespace Swarm.Cli.Campaign;

/// <summary>
/// <c>swarm campaign export</c>: writes a campaign as a WfFormat instance, as PROV-JSON or as an RO-Crate.
/// </summary>
internal static class ExportCommand
{
    private const string Old = "1.4";
    private const string New = "1.5";
    private const string WfFormat = "wfformat";
    private const string Prov = "prov";
    private const string RoCrate = "ro-crate";

    /// <summary>The command's options.</summary>
    internal sealed record Options(string Campaign, string Format, WfVersion Version, FileInfo? To);

    /// <summary>The notice for a document that is meant to be shared.</summary>
    internal static string HoldsCommands(string document, string content = "commands") =>
        $"The {document} holds the campaign's {content}, without the passwords that Swarm recognises; read it before "
        + "you share it.";

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> campaign = CampaignArgument.OrLast();
        Option<string> format = new("--format")
        {
            Description = "WfFormat, W3C PROV-JSON or RO-Crate",
            DefaultValueFactory = _ => WfFormat,
        };
        format.AcceptOnlyFromAmong(WfFormat, Prov, RoCrate);
        Option<string> version = new("--schema")
        {
            Description = "WfFormat version",
            DefaultValueFactory = _ => New,
        };
        version.AcceptOnlyFromAmong(Old, New);
        Option<FileInfo?> to = new("--to")
        {
            Description = "Output file (default: standard output); for an RO-Crate, a folder or a .json file",
        };
        Command command = new("export", "Export a campaign as WfFormat, PROV-JSON or RO-Crate")
        {
            campaign, format, version, to,
        };
        command.Validators.Add(parsed =>
        {
            if (parsed.GetResult(version) is { Implicit: false }
                && parsed.GetResult(format)?.Tokens is [{ Value: Prov or RoCrate }])
            {
                parsed.AddError("--schema selects a version of WfFormat. Leave it out with this --format.");
            }
        });
        return binder.Bind(
            command,
            parsed => new Options(
                parsed.GetRequiredValue(campaign),
                parsed.GetRequiredValue(format),
                parsed.GetValue(version) == Old ? WfVersion.V14 : WfVersion.V15,
                parsed.GetValue(to)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        Action<Stream> write = options.Format == WfFormat
            ? await ReadInstanceAsync(client, options, context, cancellationToken)
            : await ReadProvenanceAsync(client, options, context, cancellationToken);
        context.Terminal.WriteMessage(HoldsCommands("export"));
        if (options.To is not { FullName: var path })
        {
            using MemoryStream document = new();
            write(document);
            context.Terminal.WriteLine(Encoding.UTF8.GetString(document.ToArray()), Tone.Plain);
            return ExitCode.Done;
        }

        if (options.Format == RoCrate && !path.EndsWith(".json", StringComparison.OrdinalIgnoreCase)
            && !File.Exists(path))
        {
            path = Path.Combine(Directory.CreateDirectory(path).FullName, RoCrateWriter.FileName);
        }

        await using FileStream file = new(path, FileMode.Create, FileAccess.Write, FileShare.Read);
        write(file);
        return ExitCode.Done;
    }

    private static async Task<Action<Stream>> ReadInstanceAsync(
        SwarmClient client, Options options, CommandContext context, CancellationToken cancellationToken)
    {
        WfInstance instance = await WfRecording.ReadAsync(client, options.Campaign, cancellationToken);
        int unfinished = instance.Tasks.Count(task => task.RuntimeSeconds is null);
        if (unfinished > 0)
        {
            context.Terminal.WriteMessage(
                $"{unfinished} activities have not succeeded; they are written without a runtime.");
        }

        // The writer may refuse the instance, which must not truncate an existing file.
        using MemoryStream document = new();
        WfFormatWriter.Write(instance, options.Version, document);
        byte[] bytes = document.ToArray();
        return stream => stream.Write(bytes);
    }

    private static async Task<Action<Stream>> ReadProvenanceAsync(
        SwarmClient client, Options options, CommandContext context, CancellationToken cancellationToken)
    {
        Lineage lineage = await client.ReadProvenanceAsync(options.Campaign, cancellationToken);
        context.Terminal.Warn(lineage.Warnings.Select(warning => Printable.Of(warning, 500)));
        int unfinished = lineage.Runs.Count(run => run.State != ActivityState.Completed);
        if (unfinished > 0)
        {
            context.Terminal.WriteMessage(
                $"{unfinished} activities have not succeeded; they are written without outputs.");
        }

        return options.Format == Prov
            ? stream => ProvJsonWriter.Write(lineage, stream)
            : stream => RoCrateWriter.Write(lineage, context.Time.GetUtcNow(), stream);
    }
}
