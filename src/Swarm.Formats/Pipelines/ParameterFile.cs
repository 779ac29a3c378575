using Swarm.Model;

namespace Swarm.Formats.Pipelines;

/// <summary>Reads the file of <c>--params</c>.</summary>
internal static class ParameterFile
{
    /// <summary>The texts of each parameter that has a value. The campaign's program checks their types.</summary>
    /// <exception cref="CampaignInvalidException">The file is wrong; each problem names its line.</exception>
    internal static Dictionary<string, string[]> Read(string path, Func<string, string?> environment) =>
        PipelineFile.Read(
            path,
            "write one 'name: value' a line, or a JSON object",
            environment,
            root => root.All.Where(entry => !entry.Value.IsNull)
                .ToDictionary(entry => entry.Key, entry => PipelineFile.TextsOf(root, entry.Key, entry.Value)));
}
