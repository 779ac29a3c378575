using System.Text.Json;

namespace Swarm.Sdk.Functions.Graph;

/// <summary>Finds files of this machine that a function gets only as text, so that they are not its inputs.</summary>
internal static class HostPaths
{
    private const int MaxLookups = 8;

    /// <summary>The full path of an existing file among the first paths in a value; null if there is none.</summary>
    internal static string? FindIn(ReadOnlySpan<byte> json)
    {
        Utf8JsonReader reader = new(json, new JsonReaderOptions { MaxDepth = int.MaxValue });
        for (int left = json.IndexOf("\"/"u8) < 0 ? 0 : MaxLookups; left > 0 && reader.Read();)
        {
            if (reader is { TokenType: JsonTokenType.String, ValueSpan: [(byte)'/', ..] })
            {
                left--;
                if (reader.GetString() is var path && File.Exists(path))
                {
                    return path;
                }
            }
        }

        return null;
    }

    internal static IEnumerable<string> WarningsFor(Campaign campaign) => campaign.Activities
        .Where(one => one.Draft.Call?.HostPath is not null).Take(1)
        .Select(one => $"'{Printable.Of(one.Name, 60)}' gets '{Printable.Of(one.Draft.Call!.HostPath)}' as a string, "
            + "so the file is not sent, and --resume does not notice its changes; pass a UserFile or a FileInfo");
}
