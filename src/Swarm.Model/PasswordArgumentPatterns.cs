using System.Text.RegularExpressions;
using static Swarm.Model.ExportRedactor;

namespace Swarm.Model;

/// <summary>Where common tools take a password on their command line, under a name that does not tell.</summary>
internal static class PasswordArgumentPatterns
{
    // Any other arguments of the same command.
    private const string Others = $@"(?:{Gap}(?:{Quoted}|\\\r?\n|[^;&|\n])*?)??";

    /// <summary>A pattern for each form. Its first group is the text before the password.</summary>
    internal static IReadOnlyList<ScreenedRegex> Patterns { get; } =
    [
        Of("mysql|mariadb", "-p", Value, suffix: "[a-z_-]*"),
        Of("7z|7za|7zz|rar|unrar", "-p", Value),
        Of("sshpass", $"(?:-v{Gap}+)?-p{Gap}*", Value, between: ""),
        Of("mongo|ncftp|cqlsh|cypher-shell", $"-p{Gap}*", FlagValue, suffix: "[a-z]*"),
        Of("docker|podman|skopeo|helm|apptainer|singularity|az|oc", $"login{Others}{Gap}-p{Gap}*", FlagValue),
        Of("sqlcmd|bcp|ipmitool|mosquitto_pub|mosquitto_sub|zip|unzip", $"-P{Gap}*", FlagValue),
        Of("ldap|omero", $"-w{Gap}*", FlagValue, suffix: "[a-z]*"),
        Of("redis-cli|valkey-cli", $"-a{Gap}+", FlagValue),
        Of("openssl", $"-k{Gap}+", FlagValue),
        Of("iinit", "", FlagValue, between: ""),

        // These take the user and the password in one word.
        Of("curl", $@"(?:-[a-zA-Z]*u{Gap}*|--user(?:=|{Gap}+))(?:[\w.@-]+:)?", LoginPassword),
        Of("lftp", $"(?:-u{Gap}*|--user(?:=|{Gap}+))", FlagValue),
        Of("smbclient|smbget|smbcacls|rpcclient", $"(?:-U{Gap}*|--user(?:=|{Gap}+))", FlagValue),
        Of("sqlplus|sqlldr|expdp|impdp|rman", "(?:userid=)?", $@"(?:'\w+/[^']*'|""\w+/[^""]*""|\w+/{Value})"),
    ];

    /// <summary>The arguments of a program that is started without a shell, with such passwords hidden.</summary>
    internal static string[] HideIn(string[] arguments)
    {
        // Each argument becomes one word of the same length, so that a match has the same place in both.
        string line = string.Join(' ', arguments.Select(argument => string.Concat(argument.Select(
            one => char.IsWhiteSpace(one) || ";&|\"'\\".Contains(one, StringComparison.Ordinal) ? '_' : one))));
        Queue<int> starts = new(
            Patterns.SelectMany(pattern => pattern.Matches(line))
                .Select(match => match.Index + match.Groups[1].Length).Order());
        string[] hidden = [.. arguments];
        for (int i = 0, offset = 0; starts.Count > 0; offset += arguments[i++].Length + 1)
        {
            if (starts.Peek() < offset + arguments[i].Length)
            {
                hidden[i] = arguments[i][..(starts.Peek() - offset)] + Hidden;
            }

            while (starts.TryPeek(out int start) && start < offset + arguments[i].Length)
            {
                starts.Dequeue();
            }
        }

        return hidden;
    }

    private static ScreenedRegex Of(
        string tools, string flag, string password, string suffix = "", string between = Others) =>
        new(
            $@"(\b(?:{tools}){suffix}{between}{Gap}+{flag}){password}{WordEnd}",
            suffix.Length > 0 ? $@"\b(?:{tools})" : $@"\b(?:{tools})\b",
            RegexOptions.CultureInvariant);
}
