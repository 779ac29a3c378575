using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Swarm.UnitTests.Architecture;

/// <summary>A text file of the repository, parsed lazily.</summary>
internal sealed class SourceFile
{
    private readonly Lazy<SyntaxNode> _syntax;
    private readonly Lazy<(string Code, string Comments)> _split;

    public SourceFile(string path, string text)
    {
        (Path, Text) = (path, text);
        Lines = (text.EndsWith('\n') ? text[..^1] : text).Split('\n');
        _syntax = new(() => CSharpSyntaxTree.ParseText(text, new(documentationMode: DocumentationMode.None)).GetRoot());
        _split = new(() => CSharpText.Split(text, Syntax));
    }

    /// <summary>Relative to the repository's root, with forward slashes.</summary>
    public string Path { get; }

    public string Text { get; }

    /// <summary>The lines, without the empty one after the last line break.</summary>
    public string[] Lines { get; }

    public SyntaxNode Syntax => _syntax.Value;

    /// <summary>The text without comments and the contents of literals.</summary>
    public string Code => _split.Value.Code;

    /// <summary>The comments and preprocessor lines alone.</summary>
    public string Comments => _split.Value.Comments;

    public string Name => System.IO.Path.GetFileNameWithoutExtension(Path);

    public bool IsCSharp => Path.EndsWith(".cs", StringComparison.Ordinal);

    public bool IsUnder(string folder) => Path.StartsWith(folder + "/", StringComparison.Ordinal);

    public int LineOf(int offset) => Text.AsSpan(0, offset).Count('\n') + 1;

    /// <summary>Formats a violation at an offset in this file.</summary>
    public string At(int offset, string what) => $"{Path}:{LineOf(offset)}: {what}";
}
