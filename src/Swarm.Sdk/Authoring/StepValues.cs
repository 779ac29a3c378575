using System.Collections;

namespace Swarm.Sdk.Authoring;

/// <summary>Turns the values of a step's command into words, and declares the files among them.</summary>
/// <param name="campaign">The step's campaign or body.</param>
/// <param name="items">All values of the command, from <see cref="ItemsOf"/>.</param>
internal sealed class StepValues(Campaign campaign, IEnumerable<object?> items)
{
    private readonly List<StepFile> _outputs = [];
    private readonly List<(string What, string Remedy)> _problems = [];

    /// <summary>The inputs among the values that have become words.</summary>
    internal ScriptInputs Inputs { get; } = new(campaign, items.OfType<Input>());

    /// <summary>The single values that one stands for. Everything that can be read becomes an input.</summary>
    internal static IEnumerable<object?> ItemsOf(object? value) => value switch
    {
        Activity activity => [Input.FromOutput(activity.Output)],
        Output output => [Input.FromOutput(output)],
        Future future => ItemsOf(future.File),
        FileItem item => ItemsOf(item.Content),
        UserFile file => [file.ToInput() with { Name = null }],
        Input input => [input.WithoutImpliedName()],
        IEnumerable items and not (string or IFormattable) => items.Cast<object?>().SelectMany(ItemsOf),
        _ => [value],
    };

    /// <summary>The word for one of the items.</summary>
    /// <param name="item">The item.</param>
    /// <param name="format">The format of a number or a time; null for the default.</param>
    internal ScriptWord WordOf(object item, string? format = null) => item switch
    {
        bool flag => new(flag ? "true" : "false"),
        StepFile file => new(AddOutput(file)),
        Input input => new(Inputs.Add(input), input.IsIfCompleted),
        IFormattable value => new(ScriptValues.TextOf(value, format)),
        _ => campaign.Root.Typed.WordOf(item.ToString() ?? ""),
    };

    /// <summary>Notes a problem for dispatch to report, and returns a stand-in for the word.</summary>
    internal ScriptWord Refuse(string what, string remedy)
    {
        _problems.Add((what, remedy));
        return new ScriptWord("");
    }

    /// <summary>Gives the activity, which already reads the inputs, its outputs and its problems.</summary>
    internal Activity Complete(Activity activity)
    {
        if (Inputs.Doubled is { } doubled)
        {
            _problems.Add((
                $"it names '{Printable.Of(doubled, 60)}' with and without .Writable(), which gives two files",
                "write .Writable() at each mention, or give the unchanged file a name with .As(\"name\")"));
        }

        activity.Draft.Problems = [.. _problems.Concat(Inputs.Problems).Distinct()];
        return activity.Writes([.. _outputs]);
    }

    private string AddOutput(StepFile file)
    {
        _outputs.Add(file);
        return file.Name.StartsWith('-') ? $"./{file.Name}" : file.Name;
    }
}
