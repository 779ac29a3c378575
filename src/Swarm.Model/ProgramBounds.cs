namespace Swarm.Model;

/// <summary>
/// What a campaign's program may add to it while an agent runs that program, without its owner's key.
/// </summary>
/// <param name="Activities">The plugins, placements, data at agents and outside, and the number of activities.</param>
/// <param name="Secrets">The names of the secrets that they may use.</param>
internal sealed record ProgramBounds(ExpansionBounds Activities, IReadOnlyList<string> Secrets)
{
    /// <summary>
    /// The files of the firing that started the campaign, named by their paths in the trigger's folder. Activities may
    /// read them. A template has the placeholders that its first steps read.
    /// </summary>
    internal IReadOnlyList<ActivityInput> Firing { get; init; } = [];

    /// <summary>Checks some activities, after which the campaign has this many.</summary>
    /// <remarks>Replay depends on it: a change to what it accepts is a new replicated rule.</remarks>
    internal void Check(IEnumerable<ActivitySpec> added, int total, ProblemList problems)
    {
        BoundsCheck check = new(null, Activities, problems);
        HashSet<DataRef> fired = [.. Firing.Select(file => file.Ref)];
        check.CheckSize(total, 0);
        foreach (ActivitySpec activity in added)
        {
            check.Check(fired.Count == 0 ? activity : activity with
            {
                Inputs = [.. activity.Inputs.Where(input => input.Mirrors.Count > 0 || !fired.Contains(input.Ref))],
            });
            check.CheckData(activity, new[] { activity.WorkingDirectory, activity.OutputDirectory }.OfType<DataRef>());
            foreach (string secret in EnvironmentOptions.SecretsOf(activity).Select(one => one.Name).Except(Secrets))
            {
                check.Add(activity.Name, $"it uses the secret '{Printable.Of(secret, 64)}'", "add it to Secrets");
            }

            if (activity.Expansion?.Kind == ExpansionKind.SubCampaign)
            {
                problems.Add(activity.Name, "it expands a file", "let the program read it and add its steps");
            }
        }
    }
}
