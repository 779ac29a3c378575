namespace Swarm.Sdk;

/// <summary>
/// The file for which the body of <c>ForEachFile</c> runs. Its members are placeholders that agents
/// replace, so they can be put into commands and references but not examined.
/// </summary>
public sealed class FileItem
{
    private readonly int _level;

    internal FileItem(int level, string producer)
    {
        _level = level;
        Content = new Output(producer, Path);
    }

    /// <summary>The file, to read or to name in a command.</summary>
    public Output Content { get; }

    /// <summary>Its path among the outputs of its activity, such as <c>parts/a.fq</c>.</summary>
    public string Path => Placeholders.Of(_level, Placeholders.Text);

    /// <summary>Its name, such as <c>a.fq</c>.</summary>
    public string Name => Placeholders.Of(_level, Placeholders.Name);

    /// <summary>Its name without the last extension, such as <c>a</c>.</summary>
    public string Stem => Placeholders.Of(_level, Placeholders.Stem);

    /// <summary>The same as <see cref="Content"/> in a command.</summary>
    public override string ToString() => Content.ToString();
}
