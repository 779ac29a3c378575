using Swarm.Model;
using Swarm.Protocol;
using Swarm.Sdk;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Cli.Debugging;

/// <summary>The call behind <c>swarm activity debug</c>. No path that it returns leaves the given folder.</summary>
internal sealed class AttemptClient(SwarmClient client)
{
    internal async Task<AttemptSetup> ReadAsync(
        string campaign, string activity, string folder, CancellationToken cancellationToken)
    {
        V1.AttemptRequest request = new() { Campaign = campaign, Activity = activity, Folder = folder };
        V1.AttemptSetup setup = new();
        List<AttemptInput> inputs = [];
        await foreach (V1.AttemptPage page in
            client.StreamAsync((c, r, o) => c.ReadAttempt(r, o), request, cancellationToken))
        {
            setup = page.Setup ?? setup;
            inputs.AddRange(page.Inputs.Select(Of));
        }

        ActivitySpec spec = new()
        {
            Name = setup.Activity,
            Plugin = setup.Plugin,
            Arguments = setup.Arguments,
            Options = setup.Options,
            Environment = setup.Variables,
            StandardInput = StreamOf(setup.StandardInput),
            StandardOutput = StreamOf(setup.StandardOutput),
            StandardError = StreamOf(setup.StandardError),
        };
        return new AttemptSetup(
            spec,
            setup.SecretVariables,
            Below(setup.AgentDir),
            Below(setup.WorkingDir),
            Below(setup.OutputDir),
            [.. setup.Outputs.Select(Below)],
            inputs,
            setup.Software);

        string Below(string path) => Path.Join(folder, Plain(path));
    }

    private static AttemptInput Of(V1.AttemptInput wire) => new(
        new ActivityInput(ReferenceOf(wire), Plain(wire.Name), wire.Executable),
        wire.IsListed ? [.. wire.Files.Select(ModelCodec.Decode)] : null,
        wire.AgentDirPaths.ToDictionary(paths => Plain(paths.Key), paths => Plain(paths.Value)),
        wire.Problem);

    private static DataRef ReferenceOf(V1.AttemptInput wire) => DataRef.Parse(wire.Reference) switch
    {
        DataRef.At at when wire.IsFtp => new DataRef.Uri("ftp", at.Path) { Digest = at.Digest },
        DataRef other => other,
    };

    private static string? StreamOf(string path) => path.Length == 0 ? null : Plain(path);

    private static string Plain(string path) => RefPath.Normalize(path, path);
}
