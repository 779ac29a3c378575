using System.Text;
using System.Text.Json;
using Swarm.Sdk.Authoring;

namespace Swarm.Sdk.Functions.Graph;

/// <summary>Finds the strings in the JSON of a call, which may be paths.</summary>
internal static class ValueTexts
{
    /// <param name="json">The JSON.</param>
    /// <param name="bytesOf">How much to read of a bundled value that it names.</param>
    internal static List<string> In(string json, Func<string, int> bytesOf) =>
        In(Encoding.UTF8.GetBytes(json), bytesOf);

    private static List<string> In(ReadOnlySpan<byte> json, Func<string, int> bytesOf)
    {
        List<string> texts = [];
        Utf8JsonReader reader = new(json, isFinalBlock: false, new(new JsonReaderOptions { MaxDepth = int.MaxValue }));
        for (bool isBundled = false; reader.Read();)
        {
            // A name with such a character is the key of a dictionary.
            bool isName = reader.TokenType == JsonTokenType.PropertyName;
            if ((isName ? reader.ValueSpan.ContainsAny("./"u8) : reader.TokenType == JsonTokenType.String)
                && reader.GetString() is { } text)
            {
                texts.AddRange(isBundled && GeneratedFiles.PathOf(text) is { } file && File.Exists(file)
                    ? In(ReadStart(file, bytesOf(text)), bytesOf) : [text]);
            }

            isBundled = isName && reader.ValueTextEquals("bundled"u8);
        }

        return texts;
    }

    private static byte[] ReadStart(string path, int maxBytes)
    {
        if (maxBytes == 0)
        {
            return [];
        }

        using BinaryReader file = new(File.OpenRead(path));
        return file.ReadBytes((int)Math.Min(file.BaseStream.Length, maxBytes));
    }
}
