using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;

namespace Swarm.Cli.Configuration;

/// <summary>Writes settings as YAML that means the same in any folder and environment.</summary>
internal static partial class SettingsWriter
{
    internal static IEnumerable<string> LinesOf(IEnumerable<Setting> settings) => LinesOf(
        new ConfigurationBuilder().AddInMemoryCollection(settings.Where(one => one.Value is not null)
            .Select(one => KeyValuePair.Create(one.Key, (string?)ValueOf(one.Key, one.Value!)))).Build());

    private static IEnumerable<string> LinesOf(IConfiguration section) => section.GetChildren().SelectMany(child =>
    {
        bool isItem = child.Key.All(char.IsAsciiDigit);
        string head = isItem ? "-" : $"{Quote(KnownKeys.YamlOf(child.Key))}:";
        return child.Value is { } value ? [$"{head} {Quote(value)}"]
            : isItem ? LinesOf(child).Select((line, i) => $"{(i == 0 ? '-' : ' ')} {line}")
            : LinesOf(child).Select(line => $"  {line}").Prepend(head);
    });

    // The paths of rules are not relative to the current folder.
    private static string ValueOf(string key, string value)
    {
        string[] words = [.. key.Split(':').Where(word => !word.All(char.IsAsciiDigit))];
        bool isExpanded = PathTemplate.IsPath(key);
        if (value.Length == 0 || !(isExpanded || words[^1] is "BackupFolder" or "ReplicaExecutable"))
        {
            return value;
        }

        bool isName = words[^1] is "Plugins" or "Program" or "Programs" or "Executable" or "ReplicaExecutable"
            && !value.Contains('/');
        string path = isName || words[0] is "Allow" or "Workers" ? value : Path.GetFullPath(value);
        return isExpanded ? path.Replace("$", "$$") : path;
    }

    private static string Quote(string text) => Plain().IsMatch(text) ? text
        : $"\"{Special().Replace(text, match => $"\\u{(int)match.Value[0]:x4}")}\"";

    [GeneratedRegex(@"\A(?!(?i:null)\z)[A-Za-z0-9/][A-Za-z0-9/._-]*\z")]
    private static partial Regex Plain();

    [GeneratedRegex(@"[""\\\p{Cc}\u2028\u2029]")]
    private static partial Regex Special();
}
