using Swarm.Agent.Execution.Recreation;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Debugging;

/// <summary>Puts private, writable copies of an attempt's inputs into its working directory.</summary>
/// <param name="client">Fetches what the swarm holds.</param>
/// <param name="host">Fetches external data.</param>
/// <param name="root">The recreated attempt's folder, which may lie within an input.</param>
/// <param name="workingDir">Its working directory.</param>
internal sealed class DebugInputs(SwarmClient client, RecreationHost host, string root, string workingDir)
{
    /// <summary>Fetches all that it can, and returns a warning for each input that is missing.</summary>
    internal async Task<IReadOnlyList<string>> FetchAsync(
        IReadOnlyList<AttemptInput> inputs, CancellationToken cancellationToken)
    {
        List<string> missing = [];
        foreach (AttemptInput input in inputs.Where(input => input.Files is null))
        {
            Note(input, await TryAsync(() => FetchOutsideAsync(input.Declared, cancellationToken), cancellationToken));
        }

        // One download is faster and orders the files' times. Only a failure has to be traced to its inputs.
        string? failure = await TryAsync(
            () => SaveAsync(inputs.SelectMany(input => input.Files ?? []), cancellationToken), cancellationToken);
        foreach (AttemptInput input in inputs.Where(input => input.Files is not null))
        {
            IEnumerable<OutputFile> rest = input.Files!.Where(file => !Path.Exists(PathOf(file.Path)));
            Note(input, input.Problem.Length > 0 ? input.Problem
                : failure is null ? null : await TryAsync(() => SaveAsync(rest, cancellationToken), cancellationToken));
            if (input is { Files: [], Problem: "", Declared.Ref: DataRef.Output { Path: "" } })
            {
                Directory.CreateDirectory(PathOf(input.Declared.Name));
            }
        }

        return [.. missing.Distinct()];

        void Note(AttemptInput input, string? reason)
        {
            if (reason is not null)
            {
                string name = input.Declared.Name.Length == 0 ? "" : $"'{Printable.Of(input.Declared.Name, 200)}' ";
                missing.Add(
                    $"the input {name}from {Printable.Of(UserPaths.Shown(input.Declared.Ref.Redacted), 200)} is "
                    + $"missing: {DataRef.Redact(reason).TrimEnd('.')}");
            }
        }
    }

    private static async Task<string?> TryAsync(Func<Task> fetch, CancellationToken cancellationToken)
    {
        try
        {
            await fetch();
            return null;
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested
            && failure is SwarmException or UnauthorizedAccessException or FileNotFoundException)
        {
            return failure.Message;
        }
    }

    private async Task FetchOutsideAsync(ActivityInput input, CancellationToken cancellationToken)
    {
        string target = PathOf(input.Name);
        switch (input.Ref)
        {
            case DataRef.At at:
                await FetchFromAgentAsync(at, input.Name, cancellationToken);
                break;
            case DataRef.Uri { Scheme: "file" or "local" } file:
                PrivateCopy.Make(
                    Path.Exists(file.Rest) ? file.Rest
                        : throw new SwarmException(ErrorCode.InputMissing, "this machine has no such file"),
                    target,
                    root,
                    cancellationToken);
                break;
            case DataRef.Uri external:
                await host.FetchAsync(external, target, cancellationToken);
                break;
            default:
                throw new SwarmException(ErrorCode.InputMissing, "only an agent can fetch it");
        }

        if (input.Ref.Digest is not null && File.Exists(target)
            && input.Ref.WhyNot(await FileContent.DigestOfAsync(new(target), cancellationToken)) is { } changed)
        {
            throw new SwarmException(ErrorCode.ChecksumMismatch, changed);
        }

        if (input.Executable && Path.Exists(target))
        {
            foreach (string program in
                File.Exists(target) ? [target] : Directory.GetFiles(target, "*", SearchOption.AllDirectories))
            {
                File.SetUnixFileMode(program, File.GetUnixFileMode(program) | UnixFileMode.UserExecute);
            }
        }
    }

    private async Task FetchFromAgentAsync(DataRef.At at, string name, CancellationToken cancellationToken)
    {
        DataPlaces places = await client.LocateAsync(at.ToString(), cancellationToken);
        await SaveAsync(
            places.Files.Concat(places.EmptyDirectories.Select(OutputFile.EmptyDirectory)).Select(file =>
                file with { Path = RefPath.Join(name, file.Path[at.BaseName.Length..].TrimStart('/')) }),
            cancellationToken);
    }

    // Several writers of one folder may have put the same file there.
    private async Task SaveAsync(IEnumerable<OutputFile> files, CancellationToken cancellationToken)
    {
        ILookup<bool, OutputFile> isFolder = files.DistinctBy(file => file.Path).ToLookup(file => file.IsDirectory);
        DataPlaces places = new([.. isFolder[false]], [])
        {
            EmptyDirectories = [.. isFolder[true].Select(folder => folder.Path)],
        };
        await new Download(client, "").SaveAllAsync(places, workingDir, cancellationToken);
    }

    private string PathOf(string staged) => Path.Join(workingDir, staged);
}
