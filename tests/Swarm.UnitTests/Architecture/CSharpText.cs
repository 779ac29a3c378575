using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Text;

namespace Swarm.UnitTests.Architecture;

/// <summary>
/// Splits C# text into code and comments. Both results have the length and line breaks of the text, so offsets agree.
/// Literals keep only their first character. Preprocessor lines count as comments.
/// </summary>
internal static class CSharpText
{
    public static (string Code, string Comments) Split(string text, SyntaxNode root)
    {
        char[] code = [.. text.Select(c => c is '\n' or '\r' ? c : ' ')];
        char[] comments = [.. code];
        foreach (SyntaxToken token in root.DescendantTokens())
        {
            Copy(IsText(token) ? new TextSpan(token.SpanStart, Math.Min(1, token.Span.Length)) : token.Span, code);
            foreach (SyntaxTrivia trivia in token.LeadingTrivia.Concat(token.TrailingTrivia))
            {
                Copy(trivia.FullSpan, comments);
            }
        }

        return (new string(code), new string(comments));

        void Copy(TextSpan span, char[] to) => text.CopyTo(span.Start, to, span.Start, span.Length);
    }

    private static bool IsText(SyntaxToken token) => token.Value is char
        || token.Kind() is SyntaxKind.InterpolatedStringTextToken or SyntaxKind.StringLiteralToken
            or SyntaxKind.SingleLineRawStringLiteralToken or SyntaxKind.MultiLineRawStringLiteralToken
            or SyntaxKind.Utf8StringLiteralToken or SyntaxKind.Utf8SingleLineRawStringLiteralToken
            or SyntaxKind.Utf8MultiLineRawStringLiteralToken;
}
