using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Data;

/// <summary><c>swarm data put</c>: uploads a file and prints its digest.</summary>
internal static class PutCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(FileInfo File);

    internal static Command Create(CommandBinder binder)
    {
        Argument<FileInfo> file = new("FILE") { Description = "File to upload" };
        return binder.Bind(
            new Command("put", "Upload a file and print the digest that identifies it") { file },
            parsed => new Options(parsed.GetRequiredValue(file)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        if (!options.File.Exists)
        {
            throw new FormatException($"There is no file '{options.File}'. Name an existing file.");
        }

        using SwarmClient client = context.Connect();
        using FileStream content = options.File.OpenRead();
        PutReceipt receipt = await client.PutAsync(content, cancellationToken);
        context.Output.Write(new Report()
            .Field("sha256", "digest", receipt.Digest.ToString())
            .Field("sizeBytes", "size", Cell.Bytes(receipt.SizeBytes))
            .WithQuiet(receipt.Digest.ToString()));
        if (receipt.Warning.Length > 0)
        {
            context.Terminal.WriteMessage(receipt.Warning);
        }

        return ExitCode.Done;
    }
}
