namespace Swarm.Model;

/// <summary>
/// Options available to activities of every plugin. The agent handles them, and plugins do not see them.
/// </summary>
public static class CommonOptions
{
    /// <summary>Runs the activity's programs in a sandbox. The value is ignored.</summary>
    public const string Sandbox = "sandbox";

    /// <summary>
    /// Runs the activity's programs in a container. The value is the image, written exactly as one of the activity's
    /// inputs.
    /// </summary>
    public const string Container = "container";

    /// <summary>
    /// The host's folders that its container sees: lines of the form <c>SOURCE:TARGET:ro</c> or <c>…:rw</c>.
    /// </summary>
    internal const string Mounts = "container.mounts";

    /// <summary>With the value <c>yes</c>, the image's entry point starts each program of its container.</summary>
    internal const string EntryPoint = "container.entrypoint";

    /// <summary>Returns the activity without the common options, as its plugin sees it.</summary>
    public static ActivitySpec Without(ActivitySpec activity) =>
        activity.Options.Keys.Any(Includes)
            ? activity with { Options = activity.Options.Where(option => !Includes(option.Key)).ToDictionary() }
            : activity;

    /// <summary>The input that the option <see cref="Container"/> names; null if there is none.</summary>
    internal static DataRef? ImageOf(ActivitySpec activity)
    {
        if (!activity.Options.TryGetValue(Container, out string? image))
        {
            return null;
        }

        // A site removes its own name from the inputs, but not from the options.
        DataRef? named = Parse(image);
        DataRef? local = named is DataRef.At at ? at with { Place = at.Place.WithoutSite } : null;
        DataRef[] inputs = [.. activity.Inputs.Select(input => input.Ref)];
        return Array.Find(inputs, input => input == named || input.ToString() == image)
            ?? Array.Find(inputs, input => input == local);
    }

    private static bool Includes(string option) =>
        option is Sandbox or Container or Mounts or EntryPoint || EnvironmentOptions.Includes(option);

    private static DataRef? Parse(string text)
    {
        try
        {
            return DataRef.Parse(text);
        }
        catch (FormatException)
        {
            return null;
        }
    }
}
