using System.Text.Json;
using System.Text.Json.Nodes;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Graph;

/// <summary>The items of a map or a reduction, if their number is known before the dispatch.</summary>
/// <param name="type">The type as which an item was written.</param>
internal abstract class CallItems(Type type)
{
    internal Type Type => type;

    internal abstract int Count { get; }

    /// <summary>How many consecutive items one file has.</summary>
    internal virtual int PerFile => 1;

    /// <summary>What tells the activity of an item apart.</summary>
    internal abstract string KeyOf(int index);

    /// <summary>The list of some items.</summary>
    internal abstract Argument Range(Campaign scope, int start, int count);

    /// <summary>Items that the campaign's program has given: values, or futures.</summary>
    internal sealed class Given(Type type, Argument[] items) : CallItems(type)
    {
        private const int MaxKeyLength = 40;

        internal override int Count => items.Length;

        internal IReadOnlyList<Argument> All => items;

        internal bool WritesFiles { get; } = items.Any(item => item.Outputs.Count > 0);

        // Unlike a position, an item's name or values still name its activity when others come and go.
        private string[] Keys => field ??= TryKeys(NameOf) ?? TryKeys(json => json) ?? [];

        /// <summary>Whether one of them has a text.</summary>
        internal bool Mention(string text) => items.SelectMany(item => WordsOf(item.Source["json"]))
            .Any(word => word.Contains(text, StringComparison.Ordinal));

        internal override string KeyOf(int index) => Keys.Length > 0 ? Keys[index] : $"{index + 1}";

        internal override Argument Range(Campaign scope, int start, int count) =>
            Argument.Of(scope, items[start..(start + count)], Source.OfEach);

        private string[]? TryKeys(Func<JsonNode?, JsonNode?> part) =>
            Array.ConvertAll(items, item => string.Join(
                '-', WordsOf(part(item.Source["json"])).Take(MaxKeyLength).Select(RefPath.BaseName))) is var keys
            && keys.All(key => key.Length is > 0 and <= MaxKeyLength && key.All(IsPlain))
            && !items.Any(item => part(item.Source["json"]) is { } json && HasSecret(json))
            && keys.Distinct().Count() == keys.Length ? keys : null;

        private static JsonNode? NameOf(JsonNode? json) =>
            (json as JsonObject)?.FirstOrDefault(pair => pair.Key is "Name" or "Id").Value;

        private static bool HasSecret(JsonNode json) => json.GetValueKind() != JsonValueKind.Number
            && Argument.TextOf(json) is var text && ExportRedactor.Text(text) != text;

        private static bool IsPlain(char c) => char.IsLetterOrDigit(c) || c is '-' or '_' or '.';

        private static IEnumerable<string> WordsOf(JsonNode? json) => json switch
        {
            JsonObject fields => fields.SelectMany(pair => WordsOf(pair.Value)),
            JsonArray list => list.SelectMany(WordsOf),
            _ => json is null ? [] : [json.ToString()],
        };
    }

    /// <summary>
    /// The results of another map, which are read from its activities without waiting for the others.
    /// </summary>
    internal sealed class Mapped(ActivityDraft map) : CallItems(map.Call!.ResultType)
    {
        internal override int Count => map.Call!.Items!.Count;

        internal override int PerFile => Batches.SizeOf(map);

        internal override string KeyOf(int index) => map.Call!.Items!.KeyOf(index);

        internal override Argument Range(Campaign scope, int start, int count)
        {
            (int first, int last) = (start / PerFile, Math.Max(0, start + count - 1) / PerFile);
            Argument range = new(scope);
            IEnumerable<JsonNode> lists = Enumerable.Range(first, last - first + 1)
                .Select(part => range.ReadResult(Batches.At(map, part).Name, Type));
            range.Source = range.Fit(Source.OfRange(lists, start % PerFile, count));
            return range;
        }
    }
}
