using System.Text.Json;

namespace Swarm.Sdk.Functions.Graph;

/// <summary>Finds values that can be sent, but may mean something else in a function.</summary>
internal static class CallWarnings
{
    private const int MaxLookups = 8;

    /// <summary>The full path of an existing file among the first paths in a value; null if there is none.</summary>
    internal static string? FindPathIn(ReadOnlySpan<byte> json)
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

    internal static IEnumerable<string> For(Campaign campaign)
    {
        if (campaign.Activities.FirstOrDefault(one => one.Draft.Call?.HostPath is not null) is { } reader)
        {
            yield return $"'{Printable.Of(reader.Name, 60)}' gets '{Printable.Of(reader.Draft.Call!.HostPath)}' as a "
                + "string, so the file is not sent, and --resume does not notice its changes; pass a UserFile";
        }
    }
}
