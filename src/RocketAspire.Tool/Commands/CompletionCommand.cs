using System.CommandLine;

namespace RocketAspire.Tool.Commands;

internal static class CompletionCommand
{
    // Each script asks the command itself ([suggest:position]), so that it also completes topics, groups, brokers and contexts.
    // Bash's compgen -W would expand the answers, and so run the commands in them.
    private const string Bash = """
        _rocketmq() {
          local one word="${COMP_WORDS[COMP_CWORD]}"
          COMPREPLY=()
          while IFS= read -r one; do
            if [[ -n $one && $one == "$word"* ]]; then
              printf -v one %q "$one"
              COMPREPLY+=("$one")
            fi
          done <<<"$(rocketmq "[suggest:${COMP_POINT}]" "${COMP_LINE}" 2>/dev/null)"
        }
        complete -o default -F _rocketmq rocketmq
        """;

    private const string Zsh = """
        _rocketmq() {
          local -a found
          found=("${(@f)$(rocketmq "[suggest:${CURSOR}]" "${BUFFER}" 2>/dev/null)}")
          found=(${found:#})
          if (( ${#found} )); then compadd -a found; else _files; fi
        }
        compdef _rocketmq rocketmq
        """;

    private const string Fish = """
        complete -c rocketmq -f -a '(rocketmq "[suggest:"(string length -- (commandline -cp | string collect))"]" (commandline -cp | string collect) 2>/dev/null)'
        """;

    private const string PowerShell = """
        Register-ArgumentCompleter -Native -CommandName rocketmq -ScriptBlock {
          param($wordToComplete, $commandAst, $cursorPosition)
          rocketmq "[suggest:$cursorPosition]" "$commandAst" 2>$null | Where-Object { $_ -like "$wordToComplete*" } | ForEach-Object {
            [System.Management.Automation.CompletionResult]::new($_, $_, 'ParameterValue', $_)
          }
        }
        """;

    private static readonly Dictionary<string, string> Scripts =
        new(StringComparer.Ordinal) { ["bash"] = Bash, ["zsh"] = Zsh, ["fish"] = Fish, ["powershell"] = PowerShell };

    public static Command Create(ToolHost host)
    {
        var shell = new Argument<string>("shell") { Description = string.Join(", ", Scripts.Keys) };
        shell.AcceptOnlyFromAmong([.. Scripts.Keys]);
        var command = new Command("completion", "Prints the script that lets a shell complete commands and names") { shell };
        command.SetAction(line => host.Output.WriteLine(Scripts[line.GetValue(shell)!]));
        return command;
    }
}
