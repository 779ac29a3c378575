using System.Text.Json.Nodes;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Code;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Graph;

/// <summary>Gives an activity the files that its strings name, unless it declares something else there.</summary>
internal static class PathStager
{
    /// <summary>Adds what the host needs to a call.</summary>
    /// <param name="activity">The activity, with its outputs and the inputs of its settings.</param>
    /// <param name="call">The fields of <see cref="FunctionCalls.CallVariable"/>.</param>
    /// <param name="values">Its function and its arguments.</param>
    /// <returns>The inputs for them, with the paths that are staged.</returns>
    internal static Argument Stage(Activity activity, JsonObject call, Argument[] values)
    {
        Argument staged = new(activity.Campaign);
        NamedPath[] named = [.. values.SelectMany(one => one.Paths).OrderBy(one => one.Name, StringComparer.Ordinal)];
        if (named is [])
        {
            return staged;
        }

        FileUse[] uses = [.. values.SelectMany(one => one.Functions).Select(one => FunctionCode.Of(one).Files)];
        Input[] inputs = [.. activity.Draft.Inputs.Select(one => one.Input), .. values.SelectMany(one => one.Inputs)];
        HashSet<string> taken =
        [
            .. inputs.Select(input => input.Name ?? Campaign.Read(input)?.BaseName).OfType<string>(),
            .. activity.Draft.Outputs.Concat(activity.Draft.OptionalOutputs)
                .Select(output => output is ['.', '/', .. var name] ? name : output),
        ];
        HashSet<string> above = [.. taken.SelectMany(RefPath.WithFolders)];

        // A function that reads nothing by name has the name of a sent file only as a label.
        HashSet<string> sent =
            Array.Exists(uses, use => use.ReadsByName) ? [] : [.. inputs.Select(one => one.Reference)];
        HashSet<string> names = [];
        foreach (NamedPath path in named.Where(one => !one.IsAbsolute && activity.Draft.WorkingDirectory is null
            && !above.Contains(one.Name) && !RefPath.WithFolders(one.Name).Any(taken.Contains)
            && !sent.Contains(UserFiles.ReferenceTo(one.FullPath))))
        {
            staged.Paths.Add(path);
            if (!RefPath.WithFolders(path.Name).Any(names.Contains) && names.Add(path.Name))
            {
                staged.Inputs.Add(new Input(UserFiles.ReferenceTo(path.FullPath), path.Name));
            }
        }

        if (names.Count > 0 && Array.Exists(uses, use => use.Writes || use.StartsOthers))
        {
            call["files"] = staged.Fit(Source.OfJson(new JsonArray([.. names.Select(name => (JsonNode)name)]), []));
        }

        return staged;
    }
}
