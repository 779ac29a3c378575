using System.Text.Json;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Swarm.Model;

namespace Swarm.Protocol;

/// <summary>
/// The file in which a program describes a sub-campaign: the JSON form of <see cref="V1.SubCampaign"/>, with defaults
/// and a few short forms (docs/reference/blocks.md).
/// </summary>
internal static class SubCampaignFile
{
    private const string StrictMode = "set -euo pipefail; ";

    private static readonly JsonDocumentOptions s_options = new()
    {
        AllowTrailingCommas = true,
        AllowDuplicateProperties = false,
        CommentHandling = JsonCommentHandling.Skip,
    };

    /// <summary>The text of a file. Without results, it has no such key and so gets the default ones.</summary>
    internal static string Write(SubCampaign body) => JsonFormatter.Default.Format(ExpansionCodec.Write(body));

    /// <summary>Parses a file. Whether its activities are valid together is checked when they are added.</summary>
    /// <exception cref="CampaignInvalidException">It is malformed; the problems are listed.</exception>
    internal static SubCampaign Parse(string text)
    {
        List<CampaignProblem> problems = [];
        List<ActivitySpec> activities = [];
        IReadOnlyList<ActivityInput>? results = null;
        ActivityReader reader = new(problems);
        Collect(null, problems, () =>
        {
            JsonObject root = JsonNode.Parse(text, documentOptions: s_options) as JsonObject
                ?? throw new FormatException("it must be an object with the list \"activities\"");
            if (root.Select(pair => pair.Key).FirstOrDefault(key => key is not ("activities" or "results")) is { } key)
            {
                throw new FormatException($"it has the key '{key}', but only \"activities\" and \"results\" are known");
            }

            foreach ((int index, JsonNode? node) in ListOf(root, "activities").Index())
            {
                string name = TextOf((node as JsonObject)?["name"]) ?? $"number {index + 1}";
                Collect(name, problems, () => activities.AddRange(Read(node, reader)));
            }

            if (root["results"] is not null)
            {
                results = Read(new JsonObject { ["name"] = "results", ["inputs"] = Take(root, "results") }, reader)[0]
                    .Inputs;
            }
        });
        return problems.Count > 0
            ? throw new CampaignInvalidException(problems)
            : new SubCampaign(activities, results ?? UnreadOutputs(activities));
    }

    private static void Collect(string? activity, List<CampaignProblem> problems, Action read)
    {
        try
        {
            read();
        }
        catch (JsonException bad)
        {
            string what = bad.Message.Split(" LineNumber:")[0].TrimEnd('.');
            string line = bad.LineNumber is { } number ? $" in line {number + 1}" : "";
            problems.Add(new CampaignProblem(null, $"the file is not valid JSON{line}: {Printable.Of(what, 200)}", ""));
        }
        catch (Exception bad) when (
            bad is FormatException or InvalidProtocolBufferException or InvalidJsonException
                or InvalidOperationException or ArgumentException)
        {
            problems.Add(new CampaignProblem(activity, Printable.Of(bad.Message, 300), ""));
        }
    }

    private static IReadOnlyList<ActivitySpec> Read(JsonNode? node, ActivityReader reader)
    {
        JsonObject activity = node as JsonObject ?? throw new FormatException("it must be an object");
        JsonNode? bash = Take(activity, "bash");
        JsonNode? expand = Take(activity, "expand");
        JsonArray inputs = ListOf(activity, "inputs");
        for (int i = 0; i < inputs.Count; i++)
        {
            if (TextOf(inputs[i]) is { } reference)
            {
                inputs[i] = new JsonObject { ["reference"] = reference };
            }
        }

        V1.Activity wire = V1.Activity.Parser.ParseJson(activity.ToJsonString());
        wire.Plugin = wire.Plugin.Length > 0 ? wire.Plugin : "shell";
        if (wire.Resources is { MilliCores: 0 })
        {
            wire.Resources.MilliCores = Resources.OneCore.MilliCores;
        }

        foreach (V1.Input input in wire.Inputs.Where(input => input.Name.Length == 0))
        {
            input.Name = ActivityInput.Of(DataRef.Parse(input.Reference)).Name;
        }

        if (bash is not null)
        {
            wire.Options["shell"] = "/bin/bash";
            wire.Arguments.Add(wire.Arguments.Count == 0 && TextOf(bash) is { } script
                ? StrictMode + script
                : throw new FormatException("\"bash\" must be a text, and replaces \"arguments\""));
        }

        ActivitySpec spec = reader.Read(wire);
        return expand is null ? [spec] : Nested(spec, expand);
    }

    // The bounds above it apply too, so a nested sub-campaign states none of its own.
    private static IReadOnlyList<ActivitySpec> Nested(ActivitySpec join, JsonNode file) =>
        TextOf(file) is { } text && DataRef.Parse(text) is DataRef.Output source
            ? new Expansion(ExpansionKind.SubCampaign, join.Name).ToActivities(join, source)
            : throw new FormatException("\"expand\" must be a text such as activity://NAME/sub.json");

    private static ActivityInput[] UnreadOutputs(List<ActivitySpec> activities)
    {
        HashSet<string> read =
        [
            .. activities.Where(one => one.Hook is null).SelectMany(one => one.Inputs).Select(input => input.Ref)
                .OfType<DataRef.Output>().Select(output => output.Activity),
        ];
        return
        [
            .. activities
                .Where(one => one.Outputs.Count + one.OutputPatterns.Count > 0 && !read.Contains(one.Name))
                .Where(one => one is { Hook: null, IsIntermediate: false })
                .Select(one => new ActivityInput(new DataRef.Output(one.Name, ""), one.Name)),
        ];
    }

    private static JsonArray ListOf(JsonObject parent, string key) =>
        parent[key] is not { } node ? [] : node as JsonArray ?? throw new FormatException($"\"{key}\" must be a list");

    private static JsonNode? Take(JsonObject parent, string key)
    {
        JsonNode? node = parent[key];
        parent.Remove(key);
        return node;
    }

    private static string? TextOf(JsonNode? node) =>
        node?.GetValueKind() == JsonValueKind.String ? node.GetValue<string>() : null;
}
