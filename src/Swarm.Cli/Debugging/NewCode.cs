using Swarm.Cli.Campaign;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Debugging;

/// <summary>A call as the campaign's file describes it now, to be run on the inputs of an earlier attempt.</summary>
/// <param name="call">Its activity.</param>
internal sealed class NewCode(ActivitySpec call)
{
    /// <summary>Runs a campaign's program until its dispatch, and takes the call that stands for an attempt.</summary>
    /// <param name="line">The file, and after it the program's arguments.</param>
    /// <param name="attempt">The attempt's activity.</param>
    /// <param name="context">The command's context.</param>
    /// <param name="cancellationToken">Ends the program.</param>
    /// <exception cref="FormatException">The attempt is no call, or the program does not have it.</exception>
    internal static async Task<NewCode> ReadAsync(
        string line, ActivitySpec attempt, CommandContext context, CancellationToken cancellationToken)
    {
        string name = $"'{Printable.Of(attempt.Name, 60)}'";
        IReadOnlyList<string> words = File.Exists(line) ? [line] : ShellWords.Split(line);
        bool isCSharp = FunctionCalls.IsCall(attempt) && !FunctionCalls.IsPython(attempt.Arguments);
        if (!isCSharp || words is not [var path, ..] || !ProgramFile.Is(path))
        {
            throw new FormatException(isCSharp
                ? "--code needs the campaign's C# file, and after it any arguments: --code 'fit.cs --rate 2'."
                : $"{name} is not a C# function. Leave out --code, and edit its script in the new folder.");
        }

        FileInfo file = CampaignLaunch.Checked(new FileInfo(path), id: null);
        CampaignLaunch launch = CampaignLaunch.Of(file, CampaignNotice.PlanMode, null, [.. words.Skip(1)], []);
        using CampaignProgram program = await CampaignProgram.StartAsync(launch, context, cancellationToken);
        (_, byte[] bytes) = await program.PlanAsync(cancellationToken) ?? throw new FormatException(
            $"'{path}' has dispatched no campaign. Give it the arguments of the run: --code '{path} ARGS'.");
        return new NewCode(Find(CampaignBytes.Decode(bytes).Activities, attempt.Name) ?? throw new FormatException(
            $"'{path}' has no call {name}. Keep its step's name, and give the program the arguments of the run: "
            + $"--code '{path} ARGS'."));
    }

    /// <summary>The call with a name, or that of a block's body from which an activity got the name.</summary>
    internal static ActivitySpec? Find(IEnumerable<ActivitySpec> activities, string name) =>
        activities.SelectMany(WithPrefixes)
            .Where(one => FunctionCalls.IsCall(one.Spec) && (one.Prefix == "" ? name == one.Spec.Name
                : name.StartsWith(one.Prefix, StringComparison.Ordinal)
                    && name.IndexOf($".{one.Spec.Name}", one.Prefix.Length - 1, StringComparison.Ordinal) >= 0))
            .OrderBy(one => one.Prefix != "").ThenByDescending(one => one.Spec.Name.Length)
            .Select(one => one.Spec).FirstOrDefault();

    /// <summary>The attempt with the new function and its captured values, and without the old assemblies.</summary>
    internal AttemptSetup ApplyTo(AttemptSetup attempt)
    {
        Dictionary<string, string> variables = new(attempt.Spec.Environment);
        string[] replaced = HoldsFunction(call.Environment[FunctionCalls.ArgumentsVariable])
            ? [FunctionCalls.ArgumentsVariable] : [];
        foreach (string name in (string[])[FunctionCalls.CallVariable, FunctionCalls.CodeVariable, .. replaced])
        {
            variables[name] = call.Environment[name];
        }

        return attempt with
        {
            Spec = attempt.Spec with { Environment = variables },
            Inputs = [.. attempt.Inputs.Where(input => !RefPath.IsWithin(input.Declared.Name, CallKey.CodeFolder))],
        };
    }

    /// <summary>Adds the new assemblies and values, and returns a warning for each input that is new.</summary>
    internal IReadOnlyList<string> Provide(AttemptSetup attempt)
    {
        List<string> missing = [];
        foreach (ActivityInput input in call.Inputs)
        {
            string target = Path.Join(attempt.WorkingDir, input.Name);
            if (input.Ref is DataRef.Relative bundled && GeneratedFiles.PathOf(bundled.Path) is { } source)
            {
                Directory.CreateDirectory(Path.GetDirectoryName(target)!);
                File.Copy(source, target, overwrite: true);
            }
            else if (!Placeholders.Any.IsMatch(input.Name)
                && attempt.Inputs.All(one => one.Declared.Name != input.Name))
            {
                missing.Add($"the input '{Printable.Of(input.Name, 200)}' is missing: only the new code reads it");
            }
        }

        return missing;
    }

    private static IEnumerable<(string Prefix, ActivitySpec Spec)> WithPrefixes(ActivitySpec spec) =>
        spec.WithBodies().Select(one => (ReferenceEquals(one, spec) ? "" : $"{spec.Expansion!.Join}.", one));

    // Old arguments would name a function by what may now be another lambda.
    private bool HoldsFunction(string source) => source.Contains("\"method\":", StringComparison.Ordinal)
        || call.Inputs.Select(input => input.Name).Any(name => source.Contains(
            $"\"bundled\":\"{name}\"", StringComparison.Ordinal) && HoldsFunction(
            File.ReadAllText(GeneratedFiles.PathOf(name)!)));
}
